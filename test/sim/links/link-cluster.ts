import { SeededRandom } from "../../../src/core/random.ts";
import { ActiveOnce } from "../checkers/active-once.ts";
import type { Checker } from "../checkers/checker.ts";
import type { ClusterRun } from "../cluster-simulation.ts";
import type { SimulatedCluster } from "../simulated-cluster.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { dcOf, powerControllers, profileOf, smallCluster } from "../small-cluster.ts";
import { addressIn } from "../things.ts";
import type { LinkCase } from "./link-cases.ts";

/** The resource whose availability is judged. */
export const SERVICE = "r1";

export interface LinkCluster {
  readonly cluster: SimulatedCluster;
  /** The names of the nodes in the order of their numbers in the pattern. */
  readonly names: readonly string[];
  readonly witness: string | undefined;
  readonly preferred: string;
  /** The service has no grace period. */
  readonly isQuick: boolean;
  /** The settings in force. They differ from the case's where `config check` refuses that combination. */
  readonly settings: Pick<LinkCase, "policy" | "fencing"> & { readonly hasArbiter: boolean };
  /** Breaks the links of the pattern. */
  readonly strike: () => void;
}

/** A cluster whose daemons are not started yet. node1 wins the first election; the other names are shuffled. */
export function linkCluster(
  each: LinkCase,
  checkers: readonly Checker[] = [],
  more: Omit<ClusterRun, "seed" | "profile"> = {},
): LinkCluster {
  const random = new SeededRandom(each.id + 1);
  const rest = Array.from({ length: each.nodes - 1 }, (_, index) => `node${index + 2}`);
  const names = ["node1", ...rest.map(() => "")].map(
    (name) => name || rest.splice(random.below(rest.length), 1)[0]!,
  );
  const isPair = each.nodes === 2;
  const witnessAt = each.witness === "dc" && each.server === 1 ? 0 : each.nodes - 1;
  const witness = isPair || each.witness === "none" ? undefined : names[witnessAt];
  const { fencing } = each;
  const settings = {
    fencing,
    policy: fencing === "watchdog" && each.policy === "ignore" ? "stop" : each.policy,
    hasArbiter: isPair && (each.witness !== "none" || fencing === "watchdog"),
  } as const;
  const text = definitionOf(each, { names, witness, settings });
  // Without fencing, these policies accept two owners, and a node that is cut off takes time to notice.
  const overlapMaxMs = fencing === "none" ? Number.POSITIVE_INFINITY : 0;
  const profile = {
    ...profileOf(fencing === "device" ? "fencing" : "calm", each.nodes),
    overlapMaxMs,
  };
  const addresses = new ActiveOnce((thing) => addressIn(thing) !== undefined, overlapMaxMs);
  const run = { traceLimit: 0, ...more, moreCheckers: [addresses, ...checkers] };
  const { cluster } = smallCluster(each.id + 1, profile, () => text, run);
  const strike = () => {
    cluster.trace.tell("FAULT", () =>
      each.cuts.map(([a, b]) => `${names[a]}>${names[b]}`).join(" "),
    );
    for (const [a, b] of each.cuts)
      cluster.network.cutBetween([names[a]!], [names[b]!], cluster.links);
  };
  const isQuick = fencing === "none" && (each.service === "address" || each.policy === "ignore");
  return { cluster, names, witness, preferred: names[each.server]!, isQuick, settings, strike };
}

function definitionOf(
  each: LinkCase,
  { names, witness, settings }: Pick<LinkCluster, "names" | "witness" | "settings">,
): string {
  const nodes = names.toSorted().map((name) => {
    const role = name === witness ? ", role: witness" : "";
    return `  ${name}: { addresses: [10.77.0.${name.slice("node".length)}]${role} }\n`;
  });
  const fencing = {
    device: "fencing-enabled: true",
    watchdog: "fencing-watchdog-timeout: 10s",
    none: "fencing-enabled: false",
  };
  const agent =
    each.service === "address"
      ? "agent: vip, params: { ip: 10.77.0.100/24 }"
      : "agent: dummy, meta: { harmless-twice: false }";
  const replicas = "  replica: { agent: dummy }\n  replicas: { clone: replica }\n";
  return `cluster: sim
nodes:
${nodes.join("")}messaging: { transport: unicast, advert-interval: ${each.intervalMs}ms }
quorum: { ${settings.hasArbiter ? "arbiter: 10.77.0.99" : ""} }
properties: { no-quorum-policy: ${settings.policy}, ${fencing[settings.fencing]}${each.moreProperties ?? ""} }
resources:
  ${SERVICE}: { ${agent}, prefer: [${names[each.server]}] }
${each.moreResources ?? ""}${each.service === "replicated" ? replicas : ""}${
  settings.fencing === "device" ? `fencing:\n  devices:\n${powerControllers(names)}` : ""
}`;
}

export function ownersOf({ hosts }: SimulatedCluster): SimulatedHost[] {
  return hosts.filter(({ world }) => world.active().has(SERVICE));
}

/** Starts all daemons, and runs until the view is established, but not until a busy DC hands its role over. */
export function startSettled({ cluster, names }: LinkCluster, each: LinkCase): void {
  // Each quorum of a bare majority includes node1, which ranks first.
  for (const host of cluster.hosts.slice(0, Math.floor(names.length / 2) + 1)) host.startDaemon();
  cluster.runUntil(() => dcOf(cluster) !== undefined, 5_000);
  cluster.startAll();
  const isServing = () =>
    ownersOf(cluster).some(({ name }) => name === names[each.server]) &&
    cluster.hosts.every((host) => cluster.observe(host)?.members.length === names.length) &&
    cluster.observe(cluster.host("node1"))?.settled === true;
  if (!cluster.runUntil(isServing, 20_000)) throw new Error("the service does not start");
  cluster.runFor(7 * each.intervalMs);
  if (dcOf(cluster)?.name !== "node1") throw new Error(`the DC is ${dcOf(cluster)?.name}`);
}
