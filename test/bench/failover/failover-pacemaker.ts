import { Lab } from "../../../src/tools/lab/lab.ts";
import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import {
  addressPrimitive,
  allOnline,
  bootPacemaker,
  isIdle,
  nvpairs,
  within,
} from "../../support/pacemaker-lab.ts";
import { Prober, startEchoes } from "../../support/prober.ts";
import { type Case, nodeNames, outagesByCut } from "./cuts.ts";
import { onlyHolder, PORT, VIP } from "./paceline.ts";

/** The same cut with corosync and pacemaker, without fencing, and with their default times. */
export async function pacemakerOutages(options: Case): Promise<number[]> {
  const lab = new Lab({ nodes: nodeNames(options.nodes), definition: "" });
  try {
    await startEchoes(lab, VIP, PORT);
    for (const node of lab.nodes) bootPacemaker(lab, node, 0);
    await until("all are online", () => allOnline(lab), 120_000);
    await configure(lab.nodes[0]!, options.nodes);
    const prober = new Prober(lab, VIP, PORT);
    const settled = async () =>
      (await allOnline(lab)) && (await isIdle(lab)) && (await onlyHolder(lab, prober));
    const owner = async () => lab.node(await until("pacemaker has settled", settled, 120_000));
    return await outagesByCut("pacemaker", options, lab, prober, owner);
  } finally {
    lab.close();
  }
}

async function configure(node: LabNode, nodes: number): Promise<void> {
  const properties = {
    "stonith-enabled": "false",
    "no-quorum-policy": nodes > 2 ? "stop" : "ignore",
  };
  const sections = {
    crm_config: `<cluster_property_set id="bench">${nvpairs("bench", properties)}</cluster_property_set>`,
    resources: addressPrimitive(VIP),
  };
  for (const [name, xml] of Object.entries(sections)) {
    const command = [
      "cibadmin",
      "--replace",
      "-o",
      name,
      "--xml-text",
      `<${name}>${xml}</${name}>`,
    ];
    await until(`${name} is taken`, async () => (await within(node, ...command)).code === 0);
  }
}
