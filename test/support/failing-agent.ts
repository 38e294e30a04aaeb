import { chmodSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../src/tools/lab/lab.ts";

/** An agent named `failing` whose starts and stops fail as long as they are told to. */
export class FailingAgent {
  readonly #directory: string;

  constructor(lab: Lab) {
    this.#directory = lab.directory;
    const agent = join(lab.agentDir, "failing");
    writeFileSync(this.#journal, "");
    writeFileSync(agent, script(lab.directory));
    chmodSync(agent, 0o755);
  }

  /** `start db`, or `start db node2` on that node alone. */
  fail(what: string): void {
    writeFileSync(this.#file(what), "");
  }

  work(what: string): void {
    rmSync(this.#file(what));
  }

  /** Starts and stops in their order: `start db node1`, with `failed` behind those that did. */
  runs(): string[] {
    return readFileSync(this.#journal, "utf8").trimEnd().split("\n");
  }

  get #journal(): string {
    return join(this.#directory, "failing-journal");
  }

  #file(what: string): string {
    return join(this.#directory, `fail-${what.replaceAll(" ", "-")}`);
  }
}

function script(directory: string): string {
  return `#!/bin/sh
name=\${OCF_RESOURCE_INSTANCE%:*}
node=$OCF_RESKEY_CRM_meta_on_node
state=\${HA_RSCTMP:-/run/resource-agents}/failing-$name
act() {
	if [ -e '${directory}'/fail-$1-$name ] || [ -e '${directory}'/fail-$1-$name-$node ]; then
		echo "$1 $name $node failed" >>'${directory}/failing-journal'
		exit 1
	fi
	echo "$1 $name $node" >>'${directory}/failing-journal'
}
case $1 in
meta-data)
	echo '<resource-agent name="failing"><version>1.0</version><parameters/><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>'
	;;
start) [ -e "$state" ] || { act start && mkdir -p "\${state%/*}" && : >"$state"; } ;;
stop) act stop && rm -f "$state" ;;
monitor | status) [ -e "$state" ] || exit 7 ;;
*) exit 3 ;;
esac
exit 0
`;
}
