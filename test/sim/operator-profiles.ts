import { ORDER_CONSTRAINTS } from "../operator/order-judge.ts";
import { powerControllers } from "./small-cluster.ts";

/** A fenced cluster that the truthful operator takes through outages. */
export interface OperatorProfile {
  readonly name: string;
  readonly nodes: number;
  /** The contents of the `quorum` map. */
  readonly quorum?: string;
  readonly fencedBy: readonly ("device" | "watchdog")[];
}

const PAIR = { nodes: 2, fencedBy: ["device"] } as const;

export const OPERATOR_PROFILES: readonly OperatorProfile[] = [
  { ...PAIR, name: "operator-two", quorum: "two-node: true" },
  { ...PAIR, name: "operator-no-wait", quorum: "two-node: true, wait-for-all: false" },
  { ...PAIR, name: "operator-arbiter", quorum: "arbiter: 10.9.9.9" },
  { ...PAIR, name: "operator-disk", quorum: "disk: /dev/shared" },
  { ...PAIR, name: "operator-disk-watchdog", quorum: "disk: /dev/shared", fencedBy: ["watchdog"] },
  { name: "operator-three", nodes: 3, fencedBy: ["device"] },
  { name: "operator-four", nodes: 4, fencedBy: ["device"] },
  { name: "operator-watchdog", nodes: 3, fencedBy: ["device", "watchdog"] },
];

export function operatorDefinition(
  { quorum = "", fencedBy }: OperatorProfile,
  names: readonly string[],
  revision: string,
): string {
  const nodes = names.map(
    (name, i) => `  ${name}: { addresses: [10.77.0.${i + 1}], attributes: { master-replica: 10 } }`,
  );
  const watchdog = fencedBy.includes("watchdog") ? ", fencing-watchdog-timeout: 10s" : "";
  const devices = `fencing:\n  devices:\n${powerControllers(names)}`;
  return `# revision ${revision}
cluster: sim
nodes:
${nodes.join("\n")}
messaging: { transport: unicast, advert-interval: 500ms }
quorum: { ${quorum} }
properties: { fencing-loop-limit: 0${watchdog} }
resources:
  db: { agent: dummy, meta: { harmless-twice: false } }
  job: { agent: dummy, meta: { harmless-twice: false } }
  store: { agent: dummy, meta: { harmless-twice: false } }
  stores: { clone: store }
  replica: { agent: stateful, meta: { harmless-twice: false } }
  replicas: { clone: replica, meta: { promotable: true } }
${ORDER_CONSTRAINTS}${fencedBy.includes("device") ? devices : ""}`;
}
