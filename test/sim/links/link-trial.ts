import type { ClusterRun } from "../cluster-simulation.ts";
import type { SimulatedCluster } from "../simulated-cluster.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { AvailabilityJudge } from "./availability-judge.ts";
import type { LinkCase } from "./link-cases.ts";
import { linkCluster, startSettled } from "./link-cluster.ts";

const BOOT_MS = 500;
/** A machine that was reset takes longer to boot than the others need to declare it lost. */
const RESET_MS = 10_000;
const RESTART_MS = 1_500;

export interface LinkVerdict {
  readonly problems: readonly string[];
  readonly wasPromised: boolean;
  readonly slowestMs: number;
}

/** Breaks the links of a case, plays its event, and judges what happens while the fault lasts. */
export function tryLinks(
  each: LinkCase,
  more: Omit<ClusterRun, "seed" | "profile"> = {},
): LinkVerdict {
  const judge = new AvailabilityJudge();
  const site = linkCluster(each, [judge], more);
  const { cluster, names, strike } = site;
  const name = names[each.subject]!;
  const host = cluster.host(name);
  const problems: string[] = [];
  const play = (...phase: [Parameters<typeof judge.phase>[1], () => void]) =>
    problems.push(...judge.phase(site, ...phase));
  try {
    startSettled(site, each);
    const booting =
      { boot: [host], "boot-all": cluster.hosts.toReversed() }[each.event as string] ?? [];
    for (const next of booting) shutDown(cluster, next);
    if (each.event === "boot-all") strike();
    else play({}, strike);
    if (booting.length > 0) {
      play({ boots: booting.map((next) => next.name) }, () => {
        for (const next of booting) cluster.power.pressButton(next.name, BOOT_MS);
      });
    } else if (each.event === "reset") {
      play({ resets: name }, () => {
        host.powerOff();
        host.powerOn(RESET_MS);
      });
    } else if (each.event === "restart") play({}, () => host.upgradeDaemon(RESTART_MS));
  } catch (error) {
    problems.push(String(error));
  }
  return { problems, wasPromised: judge.wasPromised, slowestMs: judge.slowestMs };
}

export function shutDown(cluster: SimulatedCluster, host: SimulatedHost): void {
  host.deliver({ kind: "shutdown", mode: "leave" });
  if (!cluster.runUntil(() => host.daemon === undefined, 60_000))
    throw new Error(`${host.name} does not leave`);
  host.powerOff();
  cluster.runFor(1_000);
}
