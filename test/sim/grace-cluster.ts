import { expect } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import type { Checker } from "./checkers/checker.ts";
import type { ClusterRun } from "./cluster-simulation.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import { asked, dcOf, profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

export interface GraceSetup {
  readonly nodes: number;
  readonly fencing: "none" | "devices" | "watchdog";
  readonly seed?: number;
  readonly quorum?: string;
  readonly properties?: string;
  /** More lines under `resources`. */
  readonly resources?: string;
  readonly wrap?: ClusterRun["wrap"];
}

/** A group of an address and `r1`, which prefers node1. The simulator fails if `r1` ever runs twice. */
export function graceDefinition(names: readonly string[], setup: GraceSetup): string {
  const { fencing, quorum = "", properties = "", resources = "" } = setup;
  const own = {
    none: "no-quorum-policy: stop",
    devices: "fencing-enabled: true",
    watchdog: "fencing-watchdog-timeout: 10s",
  };
  const text = smallDefinition(names, {
    properties: `${own[fencing]}, ${properties}`,
    resources: `  ip: { agent: vip, params: { ip: 10.77.0.100/24 } }
  r1: { agent: dummy, operations: { monitor: 1s }, meta: { harmless-twice: false } }
  db: { group: [ip, r1], prefer: [node1] }\n${resources}`,
    ...(fencing !== "devices" && { fencing: "" }),
  });
  return `${text.replace(/messaging:.*\n/, "")}quorum: { ${quorum} }\n`;
}

/** A settled cluster with default timing. `acts` collects what agents and devices change from then on. */
export function graceCluster(setup: GraceSetup) {
  const acts: string[] = [];
  const watch: Checker = {
    name: "acts",
    onRun: ({ name }, { action, resource }) => {
      if (/start|stop|mote/.test(action)) acts.push(`${action} ${resource} ${name}`);
      return undefined;
    },
    onGuardianStop: ({ name }, { resource }) =>
      void acts.push(`guardian stops ${resource} ${name}`),
    onDevice: (_, { action, target }) => void (action === "off" && acts.push(`fence ${target}`)),
    onPowerOff: ({ name }) => void acts.push(`${name} is off`),
  };
  const base = profileOf(setup.fencing === "devices" ? "fencing" : "calm", setup.nodes);
  const profile = { ...base, intervalMs: 100, overlapMaxMs: 0 };
  const define = (names: readonly string[]) => graceDefinition(names, setup);
  const more = { moreCheckers: [watch], ...(setup.wrap && { wrap: setup.wrap }) };
  const { cluster } = smallCluster(setup.seed ?? 1, profile, define, more);
  // Without fencing, the margin covers only a stop that is as fast as the start.
  for (const { world } of cluster.hosts) world.latencyMean = 0;
  cluster.startAll();
  cluster.runFor(8_000);
  expect(holderOf(cluster)?.name).toBe("node1");
  acts.length = 0;
  /** The time until `act` happens; infinity if it does not within 30 s. */
  const timeUntil = (act: RegExp): number => {
    const begin = cluster.queue.now;
    const happens = cluster.runUntil(() => acts.some((each) => act.test(each)), 30_000, 10);
    return happens ? cluster.queue.now - begin : Number.POSITIVE_INFINITY;
  };
  return { cluster, acts, timeUntil };
}

export function holderOf(cluster: SimulatedCluster): SimulatedHost | undefined {
  return cluster.hosts.find(({ world }) => world.active().has("r1"));
}

export function timelineOf(cluster: SimulatedCluster): TimelineEntry[] {
  const reply = asked(cluster, { method: "timeline", limit: 1_000 });
  return (reply?.ok ? reply.result : []) as TimelineEntry[];
}

export function isolate(cluster: SimulatedCluster, name: string): void {
  cluster.network.partition([[name], othersOf(cluster, name)], cluster.links);
}

function othersOf({ hosts }: SimulatedCluster, name: string): string[] {
  return hosts.map((host) => host.name).filter((other) => other !== name);
}

export const INTERRUPTIONS = [
  "holder",
  "dc",
  "all",
  "inbound",
  "outbound",
  "pair",
  "carrier",
  "frozen",
] as const;

/** Interrupts the holder, or whom the kind names, and heals the fault after `ms`. */
export function interrupt(
  cluster: SimulatedCluster,
  kind: (typeof INTERRUPTIONS)[number],
  ms: number,
): void {
  const { network, links, hosts } = cluster;
  const host = holderOf(cluster) ?? hosts[0]!;
  const others = othersOf(cluster, host.name);
  const dc = dcOf(cluster)?.name ?? host.name;
  const setCarrier = (isUp: boolean) => host.network.setCarrier(host.network.names[0]!, isUp);
  const faults = {
    holder: () => isolate(cluster, host.name),
    dc: () => isolate(cluster, dc),
    all: () =>
      network.partition(
        hosts.map(({ name }) => [name]),
        links,
      ),
    inbound: () => network.cutBetween(others, [host.name], links),
    outbound: () => network.cutBetween([host.name], others, links),
    pair: () => network.cutBetween([host.name], [dc === host.name ? others[0]! : dc], links),
    carrier: () => setCarrier(false),
    frozen: () => host.pause(ms),
  };
  faults[kind]();
  cluster.runFor(ms);
  network.healAll();
  setCarrier(true);
}
