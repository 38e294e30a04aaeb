import type { ClusterRun } from "../cluster-simulation.ts";
import type { SimulatedCluster } from "../simulated-cluster.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { AvailabilityJudge } from "./availability-judge.ts";
import type { LinkCase } from "./link-cases.ts";
import { type LinkCluster, linkCluster, startSettled } from "./link-cluster.ts";

const BOOT_MS = 500;
/** A machine that was reset takes longer to boot than the others need to declare it lost. */
const RESET_MS = 10_000;
const RESTART_MS = 1_500;
/** The service manager starts a crashed daemon again at once. */
const CRASH_MS = 500;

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
    const disarmed: string[] = [];
    for (const next of booting) {
      const isFrozen = !cluster.observe(next)?.quorate && next.world.active().size > 0;
      if (isFrozen && each.fencing === "watchdog") disarmed.push(next.name);
      shutDown(cluster, next);
    }
    if (each.event === "boot-all") strike();
    else play({}, strike);
    if (booting.length > 0) {
      play({ boots: booting.map((next) => next.name), disarmed }, () => {
        for (const next of booting) cluster.power.pressButton(next.name, BOOT_MS);
      });
    } else if (each.event === "reset") {
      play({ resets: name }, () => {
        host.powerOff();
        host.powerOn(RESET_MS);
      });
    } else if (each.event === "restart") play({}, () => host.upgradeDaemon(RESTART_MS));
    else if (each.event === "crash")
      play({ crashes: name }, () => crash(site, host, each.intervalMs));
  } catch (error) {
    problems.push(String(error));
  }
  return { problems, wasPromised: judge.wasPromised, slowestMs: judge.slowestMs };
}

/** The first frames between the new daemon and the server are lost, so that it hears the other nodes first. */
function crash({ cluster, preferred, strike }: LinkCluster, host: SimulatedHost, lateMs: number) {
  const { network, links, queue } = cluster;
  const [own, server] = [[host.name], [preferred]];
  host.crashDaemon();
  queue.after(CRASH_MS, () => {
    host.startDaemon();
    if (host.name === preferred) return;
    network.cutBetween(own, server, links);
    network.cutBetween(server, own, links);
    queue.after(lateMs, () => {
      network.mendBetween(own, server, links);
      strike();
    });
  });
}

export function shutDown(cluster: SimulatedCluster, host: SimulatedHost): void {
  host.deliver({ kind: "shutdown", mode: "leave" });
  if (!cluster.runUntil(() => host.daemon === undefined, 60_000))
    throw new Error(`${host.name} does not leave`);
  host.powerOff();
  cluster.runFor(1_000);
}
