import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { paceline } from "../cli/fake-daemon.ts";
import { inputFiles } from "../interop/input-files.ts";
import { GUIDE_TASKS } from "../support/guide-tasks.ts";
import { lacks, ROOT_USER } from "../support/prerequisites.ts";
import { EMPTY_CIB, meaningOf } from "./definition-meaning.ts";

const { file, directory } = inputFiles();
const execute = promisify(execFile);

const EMPTY_DEFINITION = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { no-quorum-policy: stop }
defaults: { resource: { retry-failed: false } } # as in every import
`;

const dummy = (id: string) => `resource create ${id} ocf:pacemaker:Dummy op monitor interval=5s`;

/** pcs refuses the commands that begin with `!`. */
const SCRIPTS: Readonly<Record<string, readonly string[]>> = {
  "the tasks of the guide": Object.values(GUIDE_TASKS).flat(),
  "groups, clones and operations": [
    "property set stonith-enabled=false",
    dummy("a"),
    `${dummy("b")} --group old --disabled`,
    dummy("c"),
    "constraint order set old c set a",
    "resource ungroup old",
    "resource group add g a b",
    "resource group add g c --before b",
    "resource group add g a --after b",
    "!resource group add g a --after a",
    "resource disable g",
    "resource enable g",
    "constraint location g rule score=50 rack eq left",
    "resource clone g all interleave=true",
    "!resource clone a",
    "!resource ungroup g",
    "resource unclone c",
    "resource unclone all",
    "!resource group remove g c",
    "resource clone a",
    "!resource group add g a",
    "resource clone g",
    "resource ungroup g",
    "resource op add c monitor interval=1min OCF_CHECK_LEVEL=10",
    "resource op add c start timeout=45s",
    "resource op remove c monitor interval=5s",
    "!resource op remove c monitor interval=7s",
    "resource op delete c-start-interval-0s",
    "resource op remove c monitor",
    "resource utilization c cpu=2",
    "node utilization node1 cpu=8",
    "resource delete a",
  ],
  "fence devices and levels": [
    "property set stonith-enabled=false",
    "stonith create pdu fence_apc ip=pdu.invalid username=u pcmk_host_map=node1:1;node2:2,3 op monitor interval=60s",
    "stonith create vm fence_virsh ip=host.invalid username=u plug=guest pcmk_host_list=node1 op monitor interval=60s",
    "constraint location vm avoids node1",
    "stonith update pdu pcmk_host_map=node1:4;node2:5 pcmk_delay_max=9s op monitor interval=5min",
    "stonith update pdu pcmk_delay_max= username=v pcmk_reboot_action=off",
    "stonith level add 1 node1 vm",
    "stonith level add 2 node1 pdu",
    "stonith level add 1 regexp%node2.* pdu",
    "stonith level remove 1 target regexp%node2.*",
    "stonith delete vm",
    "stonith level clear",
  ],
};

async function imported(format: string, path: string): Promise<unknown> {
  const line = `import ${format} ${path} --address node1=10.0.0.1 --address node2=10.0.0.2`;
  return meaningOf((await paceline(directory, line)).out);
}

describe.skipIf(lacks(ROOT_USER, "pcs", "fence_apc"))(
  "after each command, paceline -f and import pcs agree with pcs -f",
  () => {
    test.each(Object.entries(SCRIPTS))("%s", { timeout: 300_000 }, async (_, lines) => {
      const cib = file("cib.xml", EMPTY_CIB);
      const batch = file("batch", EMPTY_DEFINITION);
      let script = "pcs cluster setup shop node1 node2\n";
      for (const line of lines) {
        const words = line.replace(/^!/, "").split(" ");
        const flags = line.startsWith("resource create") ? ["--no-default-ops"] : [];
        const [refusal, ours] = await Promise.all([
          execute("pcs", ["-f", cib, ...words, ...flags]).then(() => "", String),
          paceline(directory, ["-f", batch, ...words]),
        ]);
        const isRefused = line.startsWith("!");
        expect([refusal !== "", ours.exit !== 0], `${line}: ${refusal}${ours.err}`).toEqual([
          isRefused,
          isRefused,
        ]);
        script += `pcs ${words.join(" ").replaceAll(";", "\\;")}\n`;
        const expected = await imported("cib", cib);
        expect(meaningOf(readFileSync(batch, "utf8")), `-f: ${line}`).toEqual(expected);
        expect(await imported("pcs", file("script", script)), `import: ${line}`).toEqual(expected);
      }
    });
  },
);
