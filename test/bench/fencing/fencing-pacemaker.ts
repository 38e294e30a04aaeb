import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { BMC_ADDRESS, portOf } from "../../support/ipmi-lab.ts";
import { IPMI_PASSWORD } from "../../support/ipmi-sim.ts";
import {
  addressPrimitive,
  allOnline,
  bootPacemaker,
  isIdle,
  nvpairs,
  within,
} from "../../support/pacemaker-lab.ts";
import type { FencedCluster } from "./fencing-run.ts";

const DEFAULT_TOKEN = 0;

export const PACEMAKER: FencedCluster = {
  async start(lab) {
    for (const sim of lab.sims) sim.start();
    for (const node of lab.nodes) this.boot(lab, node);
    await until("all are online", () => allOnline(lab.lab), 120_000);
    await load(lab.nodes[0] as LabNode);
  },
  boot: ({ lab }, node) => bootPacemaker(lab, node, DEFAULT_TOKEN),
  isSettled: async ({ lab }) => (await allOnline(lab)) && (await isIdle(lab)),
};

async function load(node: LabNode): Promise<void> {
  const xml = resources([1, 2, 3]);
  const replace = ["cibadmin", "--replace", "-o", "resources", "--xml-text", xml];
  await until("the resources are taken", async () => (await within(node, ...replace)).code === 0);
}

function resources(indexes: readonly number[]): string {
  const devices = indexes.map((index) => {
    const params = {
      ip: BMC_ADDRESS,
      ipport: portOf(index, 0),
      username: "fence",
      password: IPMI_PASSWORD,
      lanplus: 1,
      cipher: 3,
      pcmk_host_list: `node${index}`,
    };
    return `<primitive id="st${index}" class="stonith" type="fence_ipmilan"><instance_attributes id="st${index}-ia">${nvpairs(`st${index}`, params)}</instance_attributes></primitive>`;
  });
  return `<resources>${addressPrimitive("10.77.0.100")}${devices.join("")}</resources>`;
}
