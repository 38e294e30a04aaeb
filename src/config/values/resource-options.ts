import { IGNORED_OPERATION_OPTIONS } from "./ignored-options.ts";
import type { OptionTable } from "./option-table.ts";

const BASIC = {
  priority: "score",
  "target-role": ["Started", "Stopped", "Unpromoted", "Promoted"],
  "is-managed": "boolean",
  maintenance: "boolean",
  "resource-stickiness": "score",
  requires: ["nothing", "quorum", "fencing", "unfencing"],
  "migration-threshold": "threshold",
  "failure-timeout": "duration",
  "multiple-active": ["block", "stop_only", "stop_start", "stop_unexpected"],
  "allow-migrate": "boolean",
  "allow-unhealthy-nodes": "boolean",
  critical: "boolean",
  "container-attribute-target": ["host"],
  "restart-type": ["ignore", "restart"],
  "remote-node": "text",
  "remote-port": "count",
  "remote-addr": "text",
  "remote-allow-migrate": "boolean",
  "remote-connect-timeout": "duration",
  // A paceline extension: a second instance does no lasting harm, so a split needs no fencing.
  "harmless-twice": "boolean",
  // A paceline extension: retries a resource that is stopped only because of its failures.
  "retry-failed": "boolean",
} as const;

const CLONE = {
  "clone-max": "count",
  "clone-min": "count",
  "clone-node-max": "count",
  "globally-unique": "boolean",
  interleave: "boolean",
  notify: "boolean",
  ordered: "boolean",
  promotable: "boolean",
  "promoted-max": "count",
  "promoted-node-max": "count",
} as const;

const FORMER = {
  "master-max": "promoted-max",
  "master-node-max": "promoted-node-max",
  is_managed: "is-managed",
  resource_stickiness: "resource-stickiness",
  target_role: "target-role",
  multiple_active: "multiple-active",
};

const FORMER_VALUES = { Master: "Promoted", Slave: "Unpromoted" };

/** Pacemaker Explained, "Resource Options", plus paceline's extensions. */
export const RESOURCE_META: OptionTable = {
  noun: "meta attribute",
  otherwise: "parameters of the agent belong under params",
  unknownWarnsInSimulation: true,
  kinds: BASIC,
  withoutRules: ["harmless-twice", "retry-failed"],
  formerNames: FORMER,
  formerValues: FORMER_VALUES,
  elsewhere: {
    ...Object.fromEntries(
      Object.keys(CLONE).map((name) => [name, "that belongs in the meta of the clone"]),
    ),
    failback: "that goes beside meta, not in it",
  },
};

/** Clones accept their own options, and resource options that their instances inherit. */
export const CLONE_META: OptionTable = {
  ...RESOURCE_META,
  kinds: { ...BASIC, ...CLONE },
  elsewhere: {},
};

/** The options allowed in resource defaults. */
export const RESOURCE_DEFAULTS: OptionTable = {
  ...CLONE_META,
  kinds: { ...CLONE_META.kinds, failback: "failback" },
};

/** Pacemaker Explained, "Operation Properties". */
export const OPERATION_OPTIONS: OptionTable = {
  noun: "operation option",
  otherwise: "parameters of the agent belong under params of the operation",
  unknownWarnsInSimulation: true,
  formerValues: FORMER_VALUES,
  ignored: IGNORED_OPERATION_OPTIONS,
  kinds: {
    interval: "duration",
    timeout: "duration",
    "on-fail": [
      "ignore",
      "block",
      "demote",
      "stop",
      "restart",
      "fence",
      "standby",
      "restart-container",
    ],
    role: ["Started", "Stopped", "Unpromoted", "Promoted"],
    enabled: "boolean",
    "record-pending": "boolean",
    "start-delay": "duration",
    "interval-origin": "text",
    requires: ["nothing", "quorum", "fencing", "unfencing"],
    description: "text",
  },
};

/** Operations of the agent classes; anything else counts as a typing mistake. */
export const OPERATION_NAMES: readonly string[] = [
  "monitor",
  "start",
  "stop",
  "promote",
  "demote",
  "notify",
  "reload",
  "reload-agent",
  "migrate_to",
  "migrate_from",
  "meta-data",
  "validate-all",
  "status",
];
