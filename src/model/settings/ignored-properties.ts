import type { IgnoredOption } from "./setting.ts";

const TIMING = "elections and joins are timed by messaging: { advert-interval: … }";
const SERIES = "plans are not stored; use paceline history or paceline report --bundle";
const BOOKKEEPING = "Pacemaker records it for its own use";
const LOCK =
  "resources move once their node has left; to keep them in place, use paceline node maintenance";

/** Cluster options that have an exact equivalent under `defaults`. */
export const MOVED_TO_DEFAULTS = {
  "is-managed-default": { section: "resource", name: "is-managed" },
  "default-resource-stickiness": { section: "resource", name: "resource-stickiness" },
  "default-action-timeout": { section: "operation", name: "timeout" },
} as const;

/** The cluster options that have no effect. */
export const IGNORED_PROPERTIES: Readonly<Record<string, IgnoredOption>> = {
  "dc-version": { kind: "text", hint: BOOKKEEPING },
  "cluster-infrastructure": { kind: "text", hint: BOOKKEEPING },
  "last-lrm-refresh": { kind: "text", hint: BOOKKEEPING },
  "standing-orders": { kind: "boolean", hint: "remove it: the DC orders every start" },
  "is-managed-default": { kind: "boolean", hint: movedHint("is-managed-default") },
  "default-resource-stickiness": { kind: "score", hint: movedHint("default-resource-stickiness") },
  "default-action-timeout": { kind: "duration", hint: movedHint("default-action-timeout") },
  "fencing-max-attempts": {
    kind: "score",
    hint: "a failed fencing is repeated until it succeeds; see retries of the device, and fencing-loop-limit",
  },
  "fencing-reaction": {
    kind: ["stop", "panic"],
    hint: "to make a node reset itself, set fencing-watchdog-timeout",
  },
  "fence-remote-without-quorum": { kind: "boolean", hint: "remote nodes are not supported" },
  "node-pending-timeout": {
    kind: "duration",
    hint: "a node whose daemon does not respond is lost after grace-period",
  },
  "cluster-delay": {
    kind: "duration",
    hint: "to give actions more time, write defaults: { operation: { timeout: … } }",
  },
  "dc-deadtime": {
    kind: "duration",
    hint: "to wait for all nodes at startup, write quorum: { wait-for-all: true }",
  },
  "cluster-ipc-limit": { kind: "count", hint: "the control socket has fixed limits" },
  "cluster-recheck-interval": {
    kind: "duration",
    hint: "date rules and failure-timeout take effect when they are due",
  },
  "election-timeout": { kind: "duration", hint: TIMING },
  "shutdown-escalation": {
    kind: "duration",
    hint: "limit a shutdown with the timeouts of the stop operations",
  },
  "join-integration-timeout": { kind: "duration", hint: TIMING },
  "join-finalization-timeout": { kind: "duration", hint: TIMING },
  "transition-delay": {
    kind: "duration",
    hint: "to delay recovery, set grace-period, or start-delay of an operation",
  },
  "pe-error-series-max": { kind: "integer", hint: SERIES },
  "pe-warn-series-max": { kind: "integer", hint: SERIES },
  "pe-input-series-max": { kind: "integer", hint: SERIES },
  "enable-acl": {
    kind: "boolean",
    hint: "access is controlled by access: { admin-group: …, read-group: … }",
  },
  "shutdown-lock": { kind: "boolean", hint: LOCK },
  "shutdown-lock-limit": { kind: "duration", hint: LOCK },
};

function movedHint(option: keyof typeof MOVED_TO_DEFAULTS): string {
  const { section, name } = MOVED_TO_DEFAULTS[option];
  return `write defaults: { ${section}: { ${name}: … } }`;
}
