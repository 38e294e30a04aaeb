import type { Random } from "../../src/core/random.ts";
import type { Millis } from "../../src/core/units.ts";
import { DEVICE_FAULTS } from "./device-faults.ts";
import { pick, tell } from "./fault-tools.ts";
import { FAIR_WEATHER } from "./faulty-network.ts";
import { HOST_FAULTS } from "./host-faults.ts";
import { NETWORK_FAULTS } from "./network-faults.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { SITE_FAULTS } from "./site-faults.ts";

/** All kinds of faults, by the name that a profile uses. */
const FAULTS = { ...NETWORK_FAULTS, ...HOST_FAULTS, ...DEVICE_FAULTS, ...SITE_FAULTS } as const;

export type FaultKind = keyof typeof FAULTS;

export interface FaultPlan {
  readonly kinds: readonly FaultKind[];
  /** How long faults go on. */
  readonly spanMs: Millis;
  /** Mean time from one fault to the next. */
  readonly everyMs: Millis;
  /** Longest time that one fault lasts. */
  readonly lastsMaxMs: Millis;
  /** Faults at one time. */
  readonly atOnce: number;
}

/** Lets things go wrong, one after the other or several at once, as the plan says. */
export function unleash(cluster: SimulatedCluster, random: Random, plan: FaultPlan): void {
  const end = cluster.queue.now + plan.spanMs;
  let current = 0;
  const next = () => {
    if (cluster.queue.now >= end) return;
    if (current < plan.atOnce) begin();
    cluster.queue.after(-plan.everyMs * Math.log(1 - random.next()), next);
  };
  const begin = () => {
    const kind = pick(random, plan.kinds);
    const lasts = random.next() ** 2 * plan.lastsMaxMs;
    current++;
    cluster.faults++;
    const finish = FAULTS[kind](cluster, random, lasts);
    cluster.queue.after(lasts, () => {
      current--;
      // Faults that last beyond the end are healed anyway.
      if (cluster.queue.now < end) finish();
    });
  };
  cluster.queue.after(-plan.everyMs * Math.log(1 - random.next()), next);
}

/** A single fault, which lasts until all are healed. */
export function strike(cluster: SimulatedCluster, random: Random, kind: FaultKind): void {
  cluster.faults++;
  FAULTS[kind](cluster, random, 0);
}

/** Ends all faults: from here on the cluster must find back. */
export function heal(cluster: SimulatedCluster): void {
  tell(cluster, "all faults end");
  cluster.isHealed = true;
  cluster.network.healAll();
  cluster.network.weather = FAIR_WEATHER;
  cluster.power.mendAll();
  cluster.tieBreakers.mendAll();
  for (const host of cluster.hosts) {
    host.disk.latencyMean = 0.5;
    host.disk.isFull = false;
    host.clock.setRight();
    for (const nic of host.network.names) host.network.setCarrier(nic, true);
    host.world.faults = () => undefined;
    host.resume();
    host.unblockMain();
    if (host.isOn) host.startDaemon();
    else cluster.power.pressButton(host.name, 10);
  }
}
