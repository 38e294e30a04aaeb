import type { Millis } from "../../../src/core/units.ts";
import type { Checker } from "../checkers/checker.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { majoritySides, RESUMES_MS, STARTUP_MS } from "./availability-bounds.ts";
import { type LinkCluster, ownersOf, SERVICE } from "./link-cluster.ts";

/** A machine that a watchdog has reset boots for 20 s. Any loop shows within a boot and a grace period. */
const QUIET_MS = { device: 12_000, watchdog: 30_000, none: 8_000 };

interface Happening {
  readonly at: number;
  readonly what: "loses power" | "starts the service" | "stops the service";
  readonly node: string;
}

/** The event that begins a phase, as far as the judge needs to know it. */
export interface Phase {
  /** The nodes whose daemons the test starts. */
  readonly boots?: readonly string[];
  /** The node whose power the test cuts. That is a further fault, which may cost the quorum. */
  readonly resets?: string;
  /** The node whose daemon crashes. That is a further fault if it serves, or if the service has no grace period. */
  readonly crashes?: string;
  /** The nodes that kept resources without quorum, and so were allowed to disarm their watchdogs. */
  readonly disarmed?: readonly string[];
}

/**
 * Judges availability while a fault lasts, from what the machines do and from the real state of the links.
 *
 * 1. If nodes that all reach each other have quorum, one of them serves within the bound.
 * 2. If the node that serves is among such nodes, the service is not interrupted. It may return to its preferred
 *    node, once.
 * 3. After the bound, the service stays where it is, and no node loses power.
 * 4. No node loses power twice.
 */
export class AvailabilityJudge implements Checker {
  readonly name = "availability";
  /** The longest time from the beginning of a phase until the service had resumed. */
  slowestMs: Millis = 0;
  /** Whether rule 1 applied in some phase. */
  wasPromised = false;
  #log: Happening[] = [];
  #losses: string[] = [];

  onPowerOff(host: SimulatedHost): undefined {
    this.#log.push({ at: host.trueTime(), what: "loses power", node: host.name });
  }

  onActive(host: SimulatedHost, thing: string, isActive: boolean): undefined {
    if (thing !== SERVICE && !thing.startsWith("ip ")) return;
    const what = isActive ? "starts the service" : "stops the service";
    this.#log.push({ at: host.trueTime(), what, node: host.name });
  }

  /** Runs the cluster from an event until all must be calm. Returns what is wrong. */
  phase(site: LinkCluster, phase: Phase, event: () => void): string[] {
    const { cluster, settings } = site;
    const running = cluster.hosts
      .filter(({ daemon }) => daemon !== undefined)
      .map(({ name }) => name);
    const members = cluster.hosts
      .filter((host) => cluster.observe(host)?.quorate)
      .map(({ name }) => name);
    const [owner] = ownersOf(cluster).filter(({ name }) => members.includes(name));
    event();
    if (phase.resets !== undefined) this.#losses = [];
    this.#log = [];
    const present = [...running, ...(phase.boots ?? [])];
    const others = running.filter((name) => name !== phase.resets);
    const needsBoot = others.length < present.length && quorateSides(site, others).length === 0;
    if (needsBoot && phase.resets !== undefined) awaitBoots(site, present);
    const begin = cluster.queue.now;
    const boundMs = RESUMES_MS[settings.fencing] + (needsBoot ? STARTUP_MS : 0);
    cluster.runFor(boundMs + QUIET_MS[settings.fencing]);
    const problems = this.#powerProblems();
    if (!isPromised(site, present, phase, owner?.name)) return problems;
    this.wasPromised = true;
    const serving = ownersOf(cluster).filter((host) => cluster.observe(host)?.quorate);
    if (serving.length !== 1) return [...problems, `${serving.length} nodes with quorum serve`];
    const { name } = serving[0]!;
    // Without fencing, a side that has no quorum may keep a copy, and even take one over.
    const concerns = ({ node }: Happening) => settings.fencing !== "none" || node === name;
    for (const { at, what, node } of this.#log.filter(concerns)) {
      if (what === "starts the service") this.slowestMs = Math.max(this.slowestMs, at - begin);
      if (at > begin + boundMs) problems.push(`${node} ${what} after ${Math.round(at - begin)} ms`);
    }
    const failed = site.isQuick || phase.crashes === owner?.name ? phase.crashes : undefined;
    const stayers = members.filter((each) => each !== phase.resets && each !== failed);
    if (
      owner !== undefined &&
      quorateSides(site, stayers).some((side) => side.includes(owner.name))
    )
      problems.push(...this.#interruptions(owner.name, name, site, phase));
    return problems;
  }

  #powerProblems(): string[] {
    const lost = this.#log.filter(({ what }) => what === "loses power").map(({ node }) => node);
    const all = [...this.#losses, ...lost];
    this.#losses = all;
    return [...new Set(lost)].flatMap((node) => {
      const times = all.filter((each) => each === node).length;
      return times > 1 ? `${node} loses power ${times} times` : [];
    });
  }

  #interruptions(before: string, after: string, site: LinkCluster, phase: Phase): string[] {
    const isFailback =
      after === site.preferred && [...(phase.boots ?? []), phase.resets].includes(after);
    const harm = this.#log.filter(({ node }) => node === before);
    if (isFailback && harm.length === 1 && harm[0]!.what === "stops the service") return [];
    return harm.map(({ what }) => `${before} ${what}, although its side has quorum`);
  }
}

/** If the others need the node that was reset, the bound counts from when all run again. */
function awaitBoots({ cluster }: LinkCluster, present: readonly string[]): void {
  const runs = (name: string) => cluster.host(name).daemon !== undefined;
  // Meanwhile the others may be reset by their watchdogs, or power themselves off.
  cluster.runUntil(() => present.every(runs), QUIET_MS.watchdog);
}

/** Whether the premises of rule 1 hold. */
function isPromised(
  site: LinkCluster,
  present: readonly string[],
  phase: Phase,
  owner: string | undefined,
): boolean {
  if (site.names.length > 2) {
    const sides = quorateSides(site, present);
    // A node that cannot be fenced must be able to report to whichever side forms.
    const isHeard = (name: string) => (side: string[]) =>
      side.some((member) => !site.cluster.network.isCut(name, 0, member));
    return sides.length > 0 && (phase.disarmed ?? []).every((name) => sides.every(isHeard(name)));
  }
  // One of two nodes continues through fencing or the arbiter, but waits for its peer after a boot.
  const hasBooted =
    phase.boots?.length === 2 || (phase.resets !== undefined && phase.resets === owner);
  return canContinueAlone(site) && owner !== undefined && !hasBooted;
}

function canContinueAlone({ settings }: LinkCluster): boolean {
  return settings.hasArbiter || settings.fencing === "device";
}

/** The sets of nodes that all reach each other, have a majority, and include a data node. */
function quorateSides(site: LinkCluster, present: readonly string[]): string[][] {
  const { cluster, names, witness } = site;
  // A sole voter is a majority.
  if (names.length === 2) return present.length === 1 ? [[...present]] : [];
  const reach = (a: string, b: string) => !cluster.network.isCut(a, 0, b);
  return majoritySides(present, { total: names.length, witness, reach });
}
