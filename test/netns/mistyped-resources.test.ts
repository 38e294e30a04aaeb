import { afterEach, expect, test } from "vitest";
import { until } from "../../src/tools/lab/lab-commands.ts";
import { IpmiLab } from "../support/ipmi-lab.ts";
import { IPMI, lacks, NAMESPACES } from "../support/prerequisites.ts";

const RESOURCES = `  route: { agent: ocf:heartbeat:Route, params: { destination: 10.5.0.0/24, device: eht0 } }
  fs: { agent: ocf:heartbeat:Filesystem, params: { devcie: /dev/none, directory: /nonexistent, fstype: ext4 } }
`;

let lab: IpmiLab;
afterEach(() => lab.close());

test.skipIf(lacks(NAMESPACES, IPMI, "/usr/lib/ocf/resource.d/heartbeat/Route"))(
  "mistyped stock agents are blocked without fencing, until an operator confirms",
  { timeout: 120_000 },
  async () => {
    lab = new IpmiLab({ nodes: 2, resources: RESOURCES });
    const [node] = await lab.startAll();
    const status = async () => (await node.paceline("status")).stdout.replace(/\s+/g, " ");
    const resource = async (...words: string[]) => {
      expect(await node.paceline("resource", ...words)).toMatchObject({ code: 0 });
    };
    await until("both are blocked", async () => {
      const text = await status();
      return /route is blocked/.test(text) && /stop failed on node1 and node2/.test(text);
    });
    expect(await node.paceline("resource", "update", "route", "device=lo")).toMatchObject({
      code: 0,
      stderr: expect.stringMatching(/route stays blocked.*confirm-stopped route/),
    });
    await resource("delete", "fs");
    expect(await status()).toMatch(/device eht0.*confirm-stopped route.*confirm-stopped fs/);
    await resource("confirm-stopped", "fs", "--wait");
    await resource("confirm-stopped", "route", "--wait");
    const routes = await Promise.all(lab.nodes.map((each) => each.exec("ip", "route")));
    expect(routes.filter(({ stdout }) => stdout.includes("10.5.0.0/24"))).toHaveLength(1);
    expect(await status()).not.toContain("blocked");
    expect(lab.nodes.flatMap((each) => lab.simOf(each).orders)).toEqual([]);
  },
);
