import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ROOT } from "../../src/tools/build/checkout.ts";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { cibText } from "../interop/cib-parts.ts";
import { COROSYNC, CRM, PCS } from "../interop/foreign-texts.ts";
import { IpmiLab } from "../support/ipmi-lab.ts";
import { commandLines } from "../support/manual-blocks.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

/** Where nobody sits at the terminal, these want to hear that it is meant. */
const ASKS = /^(config apply|drill|fence (off|confirm))\b/;

/** What these print while all is well; everything else succeeds. */
const FINDINGS: Readonly<Record<string, RegExp>> = {
  "alert test mail": /there is no alert mail/,
  "agent test --resource web": /web runs on node\d: a test would stop it/,
  "drill web --hard": /the other nodes would fence node\d|run the drill on another node/,
  // Debian's agent takes no status page that its own default names.
  "agent test ocf:heartbeat:nginx configfile=/etc/nginx/nginx.conf": /1[01] of 11 steps/,
};

const CIB = cibText({
  resources: `<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>`,
});

/** The files that the manual's examples name. */
const FILES: Readonly<Record<string, string>> = {
  "cib.xml": CIB,
  "crm.txt": CRM,
  "pcs.txt": PCS,
  "corosync.conf": COROSYNC,
  haresources: "node1 10.0.0.100 nginx\n",
};

describe.skipIf(lacks(NAMESPACES, IPMI))(
  "the manual, typed on a node of a cluster",
  { timeout: 120_000 },
  () => {
    let lab: IpmiLab;
    let node: LabNode;

    beforeAll(async () => {
      lab = new IpmiLab({ nodes: 3, boots: true, resources: "  web: { agent: dummy }\n" });
      node = (await lab.startAll())[2];
      const definition = await node.paceline("config", "show");
      writeFileSync(join(node.directory, "cluster.yaml"), definition.stdout);
      for (const [name, text] of Object.entries(FILES)) {
        writeFileSync(join(node.directory, name), text);
      }
    }, 120_000);
    afterAll(() => lab.close());

    const pages = [
      "agents",
      "definition",
      "networks",
      "operation",
      "drills",
      "pacemaker",
      "fencing",
    ];
    test.each(pages)("%s", async (page) => {
      const manual = readFileSync(join(ROOT, `src/manual/${page}.md`), "utf8");
      const lines = commandLines(manual).filter((line) => line.startsWith("paceline "));
      expect(lines.length).toBeGreaterThan(0);
      for (const line of lines) {
        const [command = ""] = line.replace("paceline ", "").split(" > ");
        const words = command.match(/"[^"]*"|\S+/g)!.map((word) => word.replaceAll('"', ""));
        // The second time, `haresources` is the file and not the command.
        const args = words.map((word, index) =>
          index > 1 && (/^cluster\.(yaml|tar\.gz)$/.test(word) || FILES[word] !== undefined)
            ? join(node.directory, word)
            : word,
        );
        const { code, stdout, stderr } = await node.paceline(
          ...args,
          ...(ASKS.test(command) ? ["--yes"] : []),
        );
        const finding = FINDINGS[command];
        if (finding !== undefined) expect(stdout + stderr, line).toMatch(finding);
        else expect({ line, code }, stderr).toEqual({ line, code: 0 });
      }
    });
  },
);
