import type { Options } from "./setting.ts";

const ROLES = ["Started", "Stopped", "Unpromoted", "Promoted"] as const;
const REQUIREMENTS = ["nothing", "quorum", "fencing", "unfencing"] as const;

/** The meta attributes of all resources. Pacemaker lacks `harmless-twice` and `retry-failed`. */
export const RESOURCE_SETTINGS = {
  priority: {
    kind: "score",
    default: 0,
    meaning:
      "Resources with a higher priority are placed first, and give their side the head start in an even split.",
  },
  "target-role": {
    kind: ROLES,
    default: "Started",
    meaning: "Stopped keeps the resource stopped, and Unpromoted prevents its promotion.",
  },
  "is-managed": {
    kind: "boolean",
    default: true,
    meaning: "If false, the cluster monitors the resource but does not start or stop it.",
  },
  maintenance: {
    kind: "boolean",
    default: false,
    meaning: "Do not start, stop or monitor the resource.",
  },
  "resource-stickiness": {
    kind: "score",
    automatic: "0; 1 in a clone",
    meaning: "The score for staying on the current node.",
  },
  requires: {
    kind: REQUIREMENTS,
    automatic:
      "unfencing if a device unfences; else fencing if enabled; else quorum, or nothing with no-quorum-policy ignore",
    meaning:
      "What must precede a start: quorum, also the fencing of lost nodes, or also the unfencing of its own node.",
  },
  "migration-threshold": {
    kind: "threshold",
    default: 1_000_000,
    meaning: "The number of failures on a node that bans the resource from it; 0 means no limit.",
  },
  "failure-timeout": {
    kind: "duration",
    default: 0,
    meaning: "The time after the last failure at which failures expire; 0 means never.",
  },
  "multiple-active": {
    kind: ["block", "stop_only", "stop_start", "stop_unexpected"],
    default: "stop_unexpected",
    meaning:
      "The response to a resource that is active on several nodes: do nothing, stop all copies, stop all and start one, or stop only the extra ones.",
  },
  "allow-migrate": {
    kind: "boolean",
    default: false,
    meaning:
      "Move the resource with the agent's migrate_to and migrate_from instead of a stop and a start.",
  },
  "allow-unhealthy-nodes": {
    kind: "boolean",
    default: false,
    meaning: "Exempt the resource from negative node health scores.",
  },
  critical: {
    kind: "boolean",
    default: true,
    meaning:
      "If false, the resource by default stops rather than move the running resources that it follows in a group or colocation.",
  },
  "container-attribute-target": {
    kind: ["host"],
    meaning: "In a guest node or bundle, use the node attributes of the host (simulation only).",
  },
  "restart-type": {
    kind: ["ignore", "restart"],
    default: "ignore",
    meaning: "With restart, even an optional order restarts the resource with its predecessor.",
  },
  "remote-node": {
    kind: "text",
    meaning: "The name of the guest node that the resource provides (simulation only).",
  },
  "remote-port": {
    kind: "count",
    meaning: "The port of the connection to the guest node (simulation only).",
  },
  "remote-addr": { kind: "text", meaning: "The address of the guest node (simulation only)." },
  "remote-allow-migrate": {
    kind: "boolean",
    default: false,
    meaning: "The value of allow-migrate for the connection to the guest node (simulation only).",
  },
  "remote-connect-timeout": {
    kind: "duration",
    default: 60_000,
    meaning: "The timeout for connecting to the guest node (simulation only).",
  },
  "harmless-twice": {
    kind: "boolean",
    automatic: "true for local addresses, else false",
    meaning:
      "A second instance does no damage, so a takeover that needs no fencing can skip the grace period.",
  },
  "retry-failed": {
    kind: "boolean",
    default: true,
    meaning: "Retry a resource that is stopped or blocked only because of its failures.",
  },
} as const satisfies Options;

/** The additional meta attributes of clones. */
export const CLONE_SETTINGS = {
  "clone-max": {
    kind: "count",
    automatic: "the number of nodes, without witnesses",
    meaning: "The total number of instances.",
  },
  "clone-min": {
    kind: "count",
    default: 0,
    meaning:
      "How many instances must be able to run before resources that are ordered after the clone start.",
  },
  "clone-node-max": {
    kind: "count",
    default: 1,
    meaning: "The most instances on one node; more than one must be globally unique.",
  },
  "globally-unique": {
    kind: "boolean",
    automatic: "true if clone-node-max exceeds 1",
    meaning: "The instances differ from each other, and are identified by their numbers.",
  },
  interleave: {
    kind: "boolean",
    default: false,
    meaning:
      "When ordered after another clone, each instance waits only for the one on its own node.",
  },
  notify: {
    kind: "boolean",
    default: false,
    meaning:
      "Call the agent's notify before and after any instance starts, stops or changes its role.",
  },
  ordered: {
    kind: "boolean",
    default: false,
    meaning: "Start and stop the instances one at a time.",
  },
  promotable: {
    kind: "boolean",
    default: false,
    meaning: "Instances start unpromoted, and the cluster promotes those with the best scores.",
  },
  "promoted-max": {
    kind: "count",
    default: 1,
    meaning: "The most promoted instances in the cluster.",
  },
  "promoted-node-max": {
    kind: "count",
    default: 1,
    meaning: "The most promoted instances on one node.",
  },
} as const satisfies Options;

/** Keys that are written beside `meta`, and inherited like meta attributes. */
export const PLACEMENT_SETTINGS = {
  failback: {
    kind: "failback",
    automatic: "resource-stickiness decides",
    meaning:
      "When a primitive or group returns to a better node; in a resource, write it beside meta.",
  },
} as const satisfies Options;

/** Maps former names of meta attributes to current ones. */
export const FORMER_META = {
  "master-max": "promoted-max",
  "master-node-max": "promoted-node-max",
  is_managed: "is-managed",
  resource_stickiness: "resource-stickiness",
  target_role: "target-role",
  multiple_active: "multiple-active",
};

export const OPERATION_SETTINGS = {
  interval: {
    kind: "duration",
    default: 0,
    meaning: "The time between the runs of a monitor; with 0, the operation does not recur.",
  },
  timeout: {
    kind: "duration",
    automatic: "the agent's advice, but at least 20s; 100s to start or stop a systemd unit",
    meaning: "The time after which the operation is ended and counts as failed.",
  },
  "on-fail": {
    kind: ["ignore", "block", "demote", "stop", "restart", "fence", "standby", "restart-container"],
    automatic:
      "restart; for a stop, fence, or block without fencing or if the resource has never run",
    meaning: "The response to a failure of the operation.",
  },
  role: {
    kind: ROLES,
    automatic: "Started or Unpromoted",
    meaning: "The role in which a recurring monitor runs.",
  },
  enabled: {
    kind: "boolean",
    default: true,
    meaning: "If false, a recurring monitor does not run.",
  },
  "record-pending": {
    kind: "boolean",
    hint: "paceline status always shows operations in progress",
  },
  "start-delay": {
    kind: "duration",
    default: 0,
    meaning: "The wait before the operation, or before the first run of a recurring monitor.",
  },
  "interval-origin": {
    kind: "text",
    meaning:
      "Without start-delay, a monitor first runs a whole number of intervals from this date and time.",
  },
  requires: { kind: REQUIREMENTS, hint: "write meta: { requires: … } in the resource" },
  description: { kind: "text", meaning: "A comment for readers of the definition." },
} as const satisfies Options;
