/*
 * Options of Pacemaker that load and have no effect, each with its replacement or the reason why none
 * is needed. They must stay without effect: an upgrade would otherwise change a running cluster.
 */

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

export const IGNORED_PROPERTIES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    Object.entries(MOVED_TO_DEFAULTS).map(([option, { section, name }]) => [
      option,
      `write defaults: { ${section}: { ${name}: … } }`,
    ]),
  ),
  "enable-acl": "access is controlled by access: { admin-group: …, read-group: … }",
  "fencing-reaction": "to make a node reset itself, set fencing-watchdog-timeout",
  "fencing-max-attempts":
    "a failed fencing is repeated until it succeeds; see retries of the device, and fencing-loop-limit",
  "fence-remote-without-quorum": "remote nodes are not supported",
  "cluster-delay": "to give actions more time, write defaults: { operation: { timeout: … } }",
  "cluster-recheck-interval": "date rules and failure-timeout take effect when they are due",
  "transition-delay": "to delay recovery, set grace-period, or start-delay of an operation",
  "dc-deadtime": "to wait for all nodes at startup, write quorum: { wait-for-all: true }",
  "shutdown-escalation": "limit a shutdown with the timeouts of the stop operations",
  "shutdown-lock": LOCK,
  "shutdown-lock-limit": LOCK,
  "node-pending-timeout": "a node whose daemon does not respond is lost after grace-period",
  "election-timeout": TIMING,
  "join-integration-timeout": TIMING,
  "join-finalization-timeout": TIMING,
  "cluster-ipc-limit": "the control socket has fixed limits",
  "pe-error-series-max": SERIES,
  "pe-warn-series-max": SERIES,
  "pe-input-series-max": SERIES,
  "dc-version": BOOKKEEPING,
  "cluster-infrastructure": BOOKKEEPING,
  "last-lrm-refresh": BOOKKEEPING,
};

export const IGNORED_OPERATION_OPTIONS: Readonly<Record<string, string>> = {
  "record-pending": "paceline status always shows operations in progress",
  requires: "write meta: { requires: … } in the resource",
};
