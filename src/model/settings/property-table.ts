import { BY_RULE, LIVE, type Settings, STAGED } from "./setting.ts";

/** The cluster options that have an effect, in the spelling of Pacemaker 3. */
export const PROPERTIES = {
  "no-quorum-policy": {
    ...LIVE,
    kind: ["stop", "freeze", "ignore", "demote", "suicide"],
    automatic: "stop; ignore for two nodes with only addresses",
    meaning: "What a partition without quorum does with its resources.",
  },
  // A little more than Corosync's default token timeout for three nodes, 3.65 s.
  "grace-period": {
    ...STAGED,
    kind: "duration",
    default: 4_000,
    meaning: "How long a node may be silent before fencing and recovery.",
  },
  "untrusted-node-policy": {
    ...LIVE,
    kind: ["warn", "move", "fence"],
    default: "move",
    meaning: "The response to a node with an unwritable disk or a wrong clock.",
  },
  "clock-offset-limit": {
    ...LIVE,
    kind: "duration",
    default: 300_000,
    meaning: "How far a clock may differ from the majority; 0 means no limit.",
  },
  "fencing-enabled": {
    ...LIVE,
    kind: "boolean",
    automatic: "true with devices or a watchdog timeout",
    meaning: "Fence a lost node before its resources start elsewhere.",
  },
  "fencing-action": {
    ...LIVE,
    kind: ["reboot", "off"],
    default: "reboot",
    meaning: "Whether a fenced node is powered on again.",
  },
  "fencing-timeout": {
    ...LIVE,
    kind: "duration",
    default: 60_000,
    meaning:
      "The time limit for each call of a fence agent, and for all levels of ipmi, exec and ssh devices together.",
  },
  // The defaults allow three minutes per cycle of fencing, boot and loss. Most servers need less.
  "fencing-loop-limit": {
    ...LIVE,
    kind: "count",
    default: 5,
    meaning: "The most automatic fencings of one node per window; 0 means no limit.",
  },
  "fencing-loop-window": {
    ...LIVE,
    kind: "duration",
    default: 900_000,
    meaning: "The window of fencing-loop-limit.",
  },
  // A CIB may contain a negative time, which is not a duration.
  "fencing-watchdog-timeout": {
    ...STAGED,
    kind: "text",
    default: "0",
    meaning: "The time after the grace period by which a lost node has reset itself; 0 means off.",
  },
  "priority-fencing-delay": {
    ...LIVE,
    kind: "duration",
    automatic: "measured, or 15s",
    meaning: "The head start of the busier node in an even split.",
  },
  "startup-fencing": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Fence nodes that have not been seen since the cluster started.",
  },
  "concurrent-fencing": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Fence several nodes at once.",
  },
  "have-watchdog": {
    ...BY_RULE,
    kind: "boolean",
    default: false,
    meaning: "Plan as if a fence device existed; Pacemaker sets this for sbd.",
  },
  "batch-limit": {
    ...LIVE,
    kind: "integer",
    default: 0,
    meaning: "The most concurrent actions in the cluster; 0 means 512.",
  },
  "node-action-limit": {
    ...LIVE,
    kind: "count",
    default: 0,
    meaning: "The most concurrent operations on a node; 0 means 16.",
  },
  "migration-limit": {
    ...LIVE,
    kind: "integer",
    default: -1,
    meaning: "The most concurrent live migrations on a node; -1 means no limit.",
  },
  "load-threshold": {
    ...LIVE,
    kind: "percent",
    default: 80,
    meaning: "Above this CPU load, a node gets fewer concurrent operations; 0 means off.",
  },
  "start-failure-is-fatal": {
    ...LIVE,
    kind: "boolean",
    default: true,
    meaning: "One failed start bans the resource from that node.",
  },
  "symmetric-cluster": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Resources may run on nodes that no location constraint names.",
  },
  "maintenance-mode": {
    ...BY_RULE,
    kind: "boolean",
    default: false,
    meaning: "Do not start, stop or monitor any resource.",
  },
  "observe-only": {
    ...LIVE,
    kind: "boolean",
    default: false,
    meaning: "Set by adopt: also suspend fencing and the guardian.",
  },
  "enable-startup-probes": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Check where a resource is active before starting it.",
  },
  "stop-all-resources": {
    ...BY_RULE,
    kind: "boolean",
    default: false,
    meaning: "Keep all managed resources stopped.",
  },
  "stop-removed-resources": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Stop resources that are no longer defined.",
  },
  "stop-orphan-resources": {
    ...BY_RULE,
    kind: "boolean",
    automatic: "the value of stop-removed-resources",
    meaning: "The older name of stop-removed-resources.",
  },
  "cancel-removed-actions": {
    ...BY_RULE,
    kind: "boolean",
    default: true,
    meaning: "Cancel monitors that are no longer defined.",
  },
  "stop-orphan-actions": {
    ...BY_RULE,
    kind: "boolean",
    automatic: "the value of cancel-removed-actions",
    meaning: "The older name of cancel-removed-actions.",
  },
  "remove-after-stop": {
    ...BY_RULE,
    kind: "boolean",
    default: false,
    meaning: "Delete a resource's operation history after it stops.",
  },
  "placement-strategy": {
    ...BY_RULE,
    kind: ["default", "utilization", "minimal", "balanced"],
    default: "default",
    meaning: "How utilization affects placement.",
  },
  "node-health-strategy": {
    ...BY_RULE,
    kind: ["none", "migrate-on-red", "only-green", "progressive", "custom"],
    default: "none",
    meaning: "How health attributes affect placement.",
  },
  "node-health-base": {
    ...BY_RULE,
    kind: "score",
    default: 0,
    meaning: "Each node's initial health with the progressive strategy.",
  },
  "node-health-green": {
    ...BY_RULE,
    kind: "score",
    default: 0,
    meaning: "The score of a green health attribute.",
  },
  "node-health-yellow": {
    ...BY_RULE,
    kind: "score",
    default: 0,
    meaning: "The score of a yellow health attribute.",
  },
  "node-health-red": {
    ...BY_RULE,
    kind: "score",
    default: -1_000_000,
    meaning: "The score of a red health attribute.",
  },
  "cluster-name": { ...BY_RULE, kind: "text", meaning: "The value of #cluster-name in rules." },
} as const satisfies Settings;

export type PropertyName = keyof typeof PROPERTIES;
