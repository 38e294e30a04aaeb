import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Lab } from "../../src/tools/lab/lab.ts";

/** An agent named `talking` that says what it does, its password too. */
export function makeTalkingAgent(lab: Lab): void {
  const agent = join(lab.agentDir, "talking");
  writeFileSync(agent, SCRIPT);
  chmodSync(agent, 0o755);
}

const SCRIPT = `#!/bin/sh
state=\${HA_RSCTMP:-/run/resource-agents}/talking-$OCF_RESOURCE_INSTANCE
case $1 in
meta-data)
	echo '<resource-agent name="talking"><version>1.0</version><parameters><parameter name="password"><content type="string"/></parameter></parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>'
	;;
start)
	echo "starting with $OCF_RESKEY_password"
	echo "about to start" >&2
	: >"$state"
	;;
stop)
	echo "stopping"
	rm -f "$state"
	;;
monitor) [ -e "$state" ] || exit 7 ;;
*) exit 3 ;;
esac
exit 0
`;
