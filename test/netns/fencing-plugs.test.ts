import { expect, onTestFinished, test } from "vitest";
import { Lab } from "../../src/tools/lab/lab.ts";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { startVcenter, VCENTER_PARAMS } from "../support/fake-vcenter.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";

const DEFINITION = `cluster: virtual
nodes: { node1: 10.77.0.1, node2: 10.77.0.2, node3: 10.77.0.3 }
messaging: { key-file: KEYFILE, advert-interval: 500ms }
properties: { fencing-action: "off" }
resources:
  db: { agent: dummy, prefer: [node1, node2] }
fencing:
  devices:
    vm1: { agent: fence_vmware_rest, targets: [node1], params: { port: prod-1, ${VCENTER_PARAMS} } }
    rest: { agent: fence_vmware_rest, targets: { node2: "db 2;a", node3: db 3 }, params: { ${VCENTER_PARAMS} } }
`;

test.skipIf(lacks(NAMESPACES, "/usr/sbin/fence_vmware_rest"))(
  "fence_vmware_rest stops the machine that port names, although a login takes 6 s",
  { timeout: 180_000 },
  async () => {
    const lab = new Lab({ nodes: ["node1", "node2", "node3"], definition: DEFINITION });
    onTestFinished(() => lab.close());
    const vcenter = await startVcenter(lab);
    const output = async (...words: string[]): Promise<string> =>
      (await lab.node("node3").paceline(...words)).stdout;
    const dbRunsOn = (name: string): Promise<unknown> =>
      until(
        `db runs on ${name}`,
        async () => new RegExp(`db .*started +${name}`, "i").test(await output("status")),
        90_000,
      );
    for (const node of lab.nodes) node.start();
    await dbRunsOn("node1");
    expect(await output("fence", "test", "node2")).toContain('power is on (plug "db 2;a")');

    vcenter.delayLogins(6_000);
    lab.setCable(lab.node("node1"), false);
    await dbRunsOn("node2");
    expect(vcenter.stopped()).toEqual(["prod-1"]);
    expect(await output("fence", "history")).toContain('vm1: verified off (plug "prod-1")');
  },
);
