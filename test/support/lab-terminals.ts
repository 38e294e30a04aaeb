import { join } from "node:path";
import { shellWord } from "../../src/core/shell-word.ts";
import { ROOT } from "../../src/tools/build/checkout.ts";
import type { Lab } from "../../src/tools/lab/lab.ts";
import type { Terminals } from "./followed-page.ts";

/** The commands that ask a reader for confirmation. */
const ASKS = '"fence confirm"|"cluster recover"|"node recover"|"node choose-state"';

/** Root's shell on the nodes of a lab. The reader answers yes to every question. */
export function labTerminals(lab: Lab): Terminals {
  return {
    names: lab.nodes.map(({ name }) => name),
    async run(name, script) {
      const node = lab.node(name);
      const cli = [process.execPath, join(ROOT, "dist/cli/main.js"), "--run-dir", node.runDir];
      const yes = `case "$1 $2" in ${ASKS}) set -- "$@" --yes ;; esac`;
      const paceline = `paceline() { ${yes}; ${cli.map(shellWord).join(" ")} "$@"; }`;
      const { code, stdout } = await node.exec("sh", "-ec", `exec 2>&1; ${paceline}\n${script}`);
      if (code !== 0) throw new Error(`${script} on ${name} exited with ${code}:\n${stdout}`);
      return lab.nodes.reduce(
        (text, { stateDir }) => text.replaceAll(stateDir, "/var/lib/paceline"),
        stdout,
      );
    },
  };
}
