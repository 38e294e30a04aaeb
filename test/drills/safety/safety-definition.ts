import { ORDER_CONSTRAINTS } from "../../operator/order-judge.ts";
import type { DrillKind } from "../drill-kinds.ts";

export const ADDRESS = "10.77.0.100";

/** Faults last up to three times as long, and so end on both sides of the deadline. */
export const GRACE_MS = 2_000;

/** The daemon sets its watchdog to half of `fencing-watchdog-timeout`. */
export const WATCHDOG_RESET_MS = 4_000;

/** `db` is grouped with the address, `replica` is promotable, and the operator stops and starts `job`. */
export const WRITERS = ["db", "replica", "job"] as const;

export function nodeNames({ nodes }: DrillKind): string[] {
  return Array.from({ length: nodes }, (_, i) => `node${i + 1}`);
}

export function witnessOf(kind: DrillKind): string | undefined {
  return kind.witness && nodeNames(kind).at(-1);
}

/** The definition of a checked cluster. `lab` is the directory that all nodes share. */
export function safetyDefinition(kind: DrillKind, lab: string, revision: string): string {
  const properties = [
    `fencing-timeout: ${kind.operator ? 30 : 10}s`,
    "fencing-loop-limit: 0",
    `grace-period: ${GRACE_MS}ms`,
    ...(kind.watchdog ? [`fencing-watchdog-timeout: ${2 * WATCHDOG_RESET_MS}ms`] : []),
    ...(kind.noQuorumPolicy ? [`no-quorum-policy: ${kind.noQuorumPolicy}`] : []),
  ];
  const stickiness = kind.lasting ? ", resource-stickiness: 100" : "";
  return `# revision ${revision}
cluster: checked
${nodesSection(kind)}
messaging: { key-file: ${lab}/key, advert-interval: 200ms }
quorum: { ${kind.quorum?.replace("KEYFILE", `${lab}/key`) ?? ""} }
properties: { ${properties.join(", ")} }
defaults: { resource: { failure-timeout: 5s${stickiness} }, operation: { timeout: 10s } }
alerts: { page: { command: 'echo "$(date +%s%3N) $CRM_alert_task:$CRM_alert_rc" >>${lab}/pages', on: incidents } }
resources:
  db: { agent: ocf:paceline:ledger, params: { lab: ${lab} }, operations: { monitor: { interval: 3s } } }
  job: { agent: ocf:paceline:ledger, params: { lab: ${lab} }, operations: { monitor: { interval: 3s } } }
  address: { agent: vip, params: { ip: ${ADDRESS}/24 } }
  shop: { group: [db, address] }
  replica:
    agent: ocf:paceline:ledger
    params: { lab: ${lab}, roles: "true" }
    operations:
      - { name: monitor, interval: 3s, role: Promoted }
      - { name: monitor, interval: 5s, role: Unpromoted }
  replicas: { clone: replica, meta: { promotable: true } }
${hasOrders(kind) ? orderedPart(lab) : ""}${kind.lasting ? ON_ONE_NODE : ""}${kind.watchdog ? "" : fencingSection(kind, lab)}`;
}

export function nodesSection(kind: DrillKind): string {
  const nodes = nodeNames(kind).map((name, i) => {
    const address = `10.77.0.${i + 1}`;
    return `${name}: ${name === witnessOf(kind) ? `{ addresses: [${address}], role: witness }` : address}`;
  });
  return `nodes: { ${nodes.join(", ")} }`;
}

/** With all writers on one node, it is clear which side of a broken link serves. */
const ON_ONE_NODE = `constraints:
  colocation:
    - { resource: shop, with: "replicas:Promoted" }
    - { resource: job, with: "replicas:Promoted" }
`;

export function hasOrders({ operator }: DrillKind): boolean {
  return operator === true;
}

function orderedPart(lab: string): string {
  return `  store: { agent: ocf:paceline:ledger, params: { lab: ${lab}, passive: "true" } }
  stores: { clone: store }
${ORDER_CONSTRAINTS}`;
}

/** One power switch per node. */
export function fencingSection(kind: DrillKind, lab: string): string {
  const devices = nodeNames(kind).map(
    (name) =>
      `    pdu-${name}: { agent: exec, targets: [${name}], params: { command: ${lab}/call-checker } }\n`,
  );
  return `fencing:\n  devices:\n${devices.join("")}`;
}
