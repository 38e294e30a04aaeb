import { SeededRandom } from "../../src/core/random.ts";
import type { NodeLoss } from "../../src/model/reports/node-loss.ts";
import { SERVICE_LINK } from "./host-network.ts";
import { pagedCluster } from "./paged-cluster.ts";
import { bmcOf } from "./power-plant.ts";
import { powerControllers, statusOf } from "./small-cluster.ts";

type Cluster = ReturnType<typeof pagedCluster>;

/** Defects that exist before the daemons start. */
const DEFECTS: Record<string, (it: Cluster, node: string) => void> = {
  none: () => undefined,
  "dead device": ({ cluster }, node) => cluster.power.setMood(bmcOf(node), "fails"),
  "refused caller": ({ cluster }, node) => {
    cluster.power.refusedCallers = [node];
  },
  "no carrier": ({ cluster }, node) => cluster.host(node).network.setCarrier(SERVICE_LINK, false),
  "missing agent": ({ cluster }, node) => {
    cluster.host(node).world.faults = (_, resource) =>
      resource === "web" ? { kind: "fail", rc: 5, isMissing: true } : undefined;
  },
};

/** Events in the running cluster. */
const EVENTS: Record<string, (it: Cluster, node: string) => void> = {
  none: () => undefined,
  standby: (it, node) => it.override("standby", node),
  maintenance: (it, node) => it.override("maintenance", node),
  ban: (it, node) => it.override("ban", "web", node),
  "no score": (it, node) => it.setAttribute(node, "master-db"),
  leave: ({ cluster }, node) => cluster.host(node).deliver({ kind: "shutdown", mode: "leave" }),
  "dead tie-breaker": ({ cluster }) => {
    cluster.tieBreakers.isDown = true;
  },
  "no tie-breaker there": ({ cluster }, node) => cluster.tieBreakers.cutOff(node),
};

const CONSTRAINTS = [
  "",
  "location: [{ resource: job, rule: '#uname ne node1', score: -INFINITY }]",
  "colocation: [{ resource: job, with: front, score: -INFINITY }]",
  "colocation: [{ resource: front, with: 'db-set:Promoted', score: INFINITY }], order: [{ first: 'db-set:promote', then: 'front:start' }]",
  "location: [{ resource: job, rule: '#uname ne node2', score: -INFINITY }], order: [{ first: job, then: front }]",
];

export interface LossTrial {
  readonly description: string;
  readonly forecast: NodeLoss;
  /** The resources that the machines served before the loss, and no longer serve after the recovery. */
  readonly stopped: readonly string[];
}

export function namedIn({ pinned, gaps }: NodeLoss): string[] {
  return [...pinned, ...gaps.flatMap(({ resources }) => resources)];
}

/** Draws a cluster with weaknesses, asks for the forecast, and kills a node. Undefined if status gives no forecast. */
export function tryLoss(seed: number): LossTrial | undefined {
  const random = new SeededRandom(seed);
  const pick = <T>(choices: readonly T[]): T => choices[random.below(choices.length)]!;
  const names = Array.from({ length: pick([2, 2, 3, 3, 4]) }, (_, i) => `node${i + 1}`);
  const fencing = pick(["none", "devices", "devices", "some devices", "watchdog"]);
  const breakers = ["arbiter: 10.9.9.9", "disk: /dev/shared", "auto-tie-breaker: true"];
  const quorum =
    names.length === 3 ? "" : pick(fencing === "watchdog" ? breakers : ["", "", ...breakers]);
  const policy =
    fencing === "watchdog"
      ? "stop, fencing-watchdog-timeout: 10s"
      : pick(["stop", "stop", "freeze", "demote", "ignore"]);
  const constraints = pick(CONSTRAINTS);
  const text = `cluster: sim
nodes: { ${names.map((name, i) => `${name}: 10.77.0.${i + 1}`).join(", ")} }
messaging: { transport: unicast, advert-interval: 500ms }
quorum: { ${quorum} }
properties: { no-quorum-policy: ${policy} }
resources:
  ip: { agent: vip, params: { ip: 10.90.0.100/16 } }
  web: { agent: dummy }
  front: { group: [ip, web] }
  job: { agent: dummy }
  db: { agent: stateful }
  db-set: { clone: db, meta: { promotable: true } }
constraints: { ${constraints} }
${fencing.endsWith("devices") ? `fencing:\n  devices:\n${powerControllers(names.slice(fencing === "devices" ? 0 : 1))}` : ""}`;
  const it = pagedCluster(names.length, () => text, seed);
  const { cluster } = it;
  const [defect, defective, event, affected] = [
    pick(Object.keys(DEFECTS)),
    pick(names),
    pick(Object.keys(EVENTS)),
    pick(names),
  ];
  DEFECTS[defect]!(it, defective);
  cluster.startAll();
  cluster.runFor(10_000);
  for (const name of names) it.setAttribute(name, "master-db", "10");
  EVENTS[event]!(it, affected);
  cluster.runFor(15_000);
  const losses = statusOf(cluster)?.nodeLosses;
  if (losses === undefined) return undefined;
  const forecast = pick(losses);
  const served = () =>
    cluster.hosts.flatMap(({ world }) =>
      [...world.active()].flatMap(([id, { promoted }]) => (id !== "db" || promoted ? id : [])),
    );
  const before = served();
  const victim = cluster.host(forecast.node);
  victim.powerOff();
  // The machine is broken, and does not boot when a fencing restores its power.
  victim.powerOn = () => undefined;
  cluster.runFor(45_000);
  return {
    description: `seed ${seed}: ${names.length} nodes, ${fencing}, ${policy}, { ${quorum} }, ${defect} ${defective}, ${event} ${affected}, { ${constraints} }`,
    forecast,
    stopped: before.filter((id) => !served().includes(id)),
  };
}
