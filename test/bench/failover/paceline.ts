import { Lab } from "../../../src/tools/lab/lab.ts";
import { until } from "../../../src/tools/lab/lab-commands.ts";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { Prober, startEchoes } from "../../support/prober.ts";
import { type Case, nodeNames, outagesByCut } from "./cuts.ts";

export const VIP = "10.77.0.100";
export const PORT = 5005;

export function definitionFor(
  names: readonly string[],
  interval: number,
  { further = [], isSeparate, properties, losesDc }: Partial<Case> = {},
): string {
  const nodes = names.map((name, i) => `  ${name}: 10.77.0.${i + 1}`).join("\n");
  const vip = (id: string, addresses: readonly string[]): string =>
    `  ${id}: { agent: vip, params: { ip: [${addresses.join(", ")}], nic: eth0 } }\n`;
  // The client's address is the last to come up.
  const resources = isSeparate
    ? [...further.map((each, i) => vip(`further${i}`, [each])), vip("vip", [`${VIP}/24`])]
    : [vip("vip", [...further, `${VIP}/24`])];
  // Every node holds an address, so the DC does not transfer its role to an idle node.
  const busy = losesDc ? names : [];
  const own = busy.map((name, i) => vip(`own-${name}`, [`10.77.0.${101 + i}/24`]));
  const homes = busy.map((name) => `{ resource: own-${name}, node: ${name}, score: INFINITY }`);
  return `cluster: bench
nodes:
${nodes}
messaging: { advert-interval: ${interval}ms, key-file: KEYFILE }
properties: { fencing-enabled: false${properties === undefined ? "" : `, ${properties}`} }
defaults: { resource: { resource-stickiness: ${isSeparate || losesDc ? 100 : 0} } }
constraints: { location: [${homes.join(", ")}] }
resources:
${[...own, ...resources].join("")}`;
}

/** Outages of ours. */
export async function pacelineOutages(options: Case): Promise<number[]> {
  return await withCluster(options, async (lab, prober) => {
    const owner = async (): Promise<LabNode> => {
      const node = lab.node(await settledOwner(lab, prober));
      const dc = (await node.report())?.dc ?? "";
      if (options.losesDc !== true || dc === node.name) return node;
      await node.paceline("resource", "migrate", "vip", dc, "--reason", "bench");
      // A node whose cable was pulled several times is given an address only after a while.
      await prober.awaitNode(dc, 120_000);
      await node.paceline("resource", "clear", "vip");
      return await owner();
    };
    return await outagesByCut("paceline", options, lab, prober, owner);
  });
}

/** Moves the VIP by hand; the client's longest gap. */
export async function migrateOutages(options: Case): Promise<number[]> {
  return await withCluster(options, async (lab, prober) => {
    const outages: number[] = [];
    for (let i = 0; i < options.runs; i++) {
      const owner = await settledOwner(lab, prober);
      const target = lab.nodes.find((node) => node.name !== owner) as LabNode;
      const seen = prober.answers.length;
      const moved = target.paceline("resource", "migrate", "vip", target.name, "--reason", "bench");
      const answer = await prober.awaitChange(seen, 30_000);
      outages.push(answer.gapMs);
      const { code, stderr } = await moved;
      if (code !== 0) throw new Error(`migrate failed: ${stderr}`);
      await target.paceline("resource", "clear", "vip");
    }
    return outages;
  });
}

async function withCluster(
  options: Case,
  body: (lab: Lab, prober: Prober) => Promise<number[]>,
): Promise<number[]> {
  const names = nodeNames(options.nodes);
  const lab = new Lab({
    nodes: names,
    definition: definitionFor(names, options.interval, options),
    logLevel: "warn",
  });
  try {
    await startEchoes(lab, VIP, PORT);
    for (const node of lab.nodes) node.start(options.program);
    const prober = new Prober(lab, VIP, PORT);
    await new Promise((done) => setTimeout(done, options.settleMs));
    return await body(lab, prober);
  } finally {
    lab.close();
  }
}

/** Waits until exactly one node has the address, all are in one view, and the client reaches it. */
export async function settledOwner(lab: Lab, prober: Prober): Promise<string> {
  return await until(
    "the cluster has settled",
    async () => {
      const report = await lab.nodes[0]?.report();
      if (report?.transition.state !== "idle") return undefined;
      if (report.nodes.some(({ state }) => state !== "online")) return undefined;
      return await onlyHolder(lab, prober);
    },
    60_000,
  );
}

/** The node that has the address, if no other has it and the client reaches it there. */
export async function onlyHolder(lab: Lab, prober: Prober): Promise<string | undefined> {
  const holders: string[] = [];
  for (const node of lab.nodes) if (await node.hasAddress(VIP)) holders.push(node.name);
  return holders.length === 1 && prober.current === holders[0] ? holders[0] : undefined;
}
