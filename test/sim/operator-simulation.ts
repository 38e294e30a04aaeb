import { loadDefinition } from "../../src/config/load-definition.ts";
import { SeededRandom } from "../../src/core/random.ts";
import { findMutualFencing } from "../operator/mutual-fencing.ts";
import { OrderJudge } from "../operator/order-judge.ts";
import { drawOutage, drawSwitchingMs, oneOf } from "../operator/outage-events.ts";
import type { Steps } from "../operator/site.ts";
import { SkepticalOperator } from "../operator/skeptical-operator.ts";
import { TruthfulOperator } from "../operator/truthful-operator.ts";
import { ActiveOnce } from "./checkers/active-once.ts";
import { FrameOnce } from "./checkers/frame-once.ts";
import { MandatoryOrders } from "./checkers/mandatory-orders.ts";
import { PromotedOnce } from "./checkers/promoted-once.ts";
import { type ClusterResult, type ClusterRun, newDaemon } from "./cluster-simulation.ts";
import { type OperatorProfile, operatorDefinition } from "./operator-profiles.ts";
import { SimulatedCommandSite } from "./simulated-cli.ts";
import { SimulatedCluster } from "./simulated-cluster.ts";
import { SimulatedSite } from "./simulated-site.ts";
import { profileOf } from "./small-cluster.ts";

export interface OperatorRun extends Omit<ClusterRun, "profile"> {
  readonly profile: OperatorProfile;
}

export interface OperatorResult extends ClusterResult {
  readonly counts: Readonly<Record<string, number>>;
}

/** Takes a cluster through three outages, or one in a short run. Throws on a violation. */
export function simulateOperator(run: OperatorRun): OperatorResult {
  const { profile, seed } = run;
  const random = new SeededRandom(seed);
  const names = Array.from({ length: profile.nodes }, (_, i) => `node${i + 1}`);
  const define = (revision: string): string => operatorDefinition(profile, names, revision);
  const orders = new OrderJudge();
  const cluster = newCluster(run, names, define("0"), orders);
  cluster.power.switchingMs = drawSwitchingMs(random);
  const agentMs = oneOf([2, 300, 2_000], random);
  for (const { world } of cluster.hosts) world.latencyMin = agentMs;
  run.prepare?.(cluster);
  const site = new SimulatedSite(cluster, define);
  site.note(`devices take ${cluster.power.switchingMs} ms, and agents ${agentMs} ms`);
  const operator = new TruthfulOperator(site, new SeededRandom(random.below(2 ** 31)));
  const perform = (steps: Steps): void => {
    for (const ms of steps) cluster.runFor(ms);
  };
  cluster.startAll();
  perform(operator.restore());
  let recoveryMs = 0;
  for (let outage = 0; outage < (run.isShort ? 1 : 3); outage++) {
    const events = drawOutage(names, random, /arbiter|disk/.test(profile.quorum ?? ""));
    orders.beginOutage(events);
    perform(operator.play(events));
    const begun = site.now();
    perform(operator.restore());
    recoveryMs = Math.max(recoveryMs, site.now() - begun);
  }
  cluster.checkEnd();
  const { counts } = site;
  return { cluster, counts, acknowledged: counts["acknowledged changes"] ?? 0, recoveryMs };
}

/** Runs everyday commands through the real CLI, and checks what they report. Throws on a violation. */
export async function simulateCommands(
  run: OperatorRun,
  count: number,
): Promise<SimulatedCommandSite> {
  const random = new SeededRandom(run.seed);
  const names = Array.from({ length: run.profile.nodes }, (_, i) => `node${i + 1}`);
  const define = (revision: string): string => operatorDefinition(run.profile, names, revision);
  const cluster = newCluster(run, names, define("0"), new OrderJudge());
  const agentMs = oneOf([2, 300, 2_000], random);
  for (const { world } of cluster.hosts) world.latencyMin = agentMs;
  run.prepare?.(cluster);
  const site = new SimulatedCommandSite(cluster, define);
  cluster.startAll();
  await site.perform(new TruthfulOperator(site, random).restore());
  await site.perform(new SkepticalOperator(site, random).run(count));
  cluster.checkEnd();
  return site;
}

function newCluster(
  run: OperatorRun,
  names: readonly string[],
  text: string,
  orders: OrderJudge,
): SimulatedCluster {
  const { definition, diagnostics } = loadDefinition(text);
  if (definition === undefined) throw new Error(`${text}\n${JSON.stringify(diagnostics)}`);
  const frames = new FrameOnce();
  const random = new SeededRandom(run.seed);
  const daemons = { ...run, profile: profileOf("fencing", names.length) };
  const cluster: SimulatedCluster = new SimulatedCluster({
    names,
    links: 1,
    seed: run.seed,
    traceLimit: run.traceLimit ?? 0,
    checkers: [
      new ActiveOnce((thing) => thing === "db" || thing === "job", 0),
      new PromotedOnce(["replica"]),
      new MandatoryOrders(orders),
      { name: "mutual-fencing", onPowerOff: () => findMutualFencing(cluster.power.cuts) },
      frames,
      ...(run.moreCheckers ?? []),
    ],
    newDaemon: (host, incarnation) =>
      newDaemon(daemons, { definition }, random, host, incarnation, frames),
  });
  return cluster;
}
