import { FORMER_OPTIONS } from "../../model/definition/former-options.ts";
import { PROPERTIES } from "../../model/settings/property-table.ts";
import { IGNORED_PROPERTIES } from "./ignored-options.ts";
import type { OptionTable } from "./option-table.ts";

const DECLARED = Object.entries(PROPERTIES);

/** Pacemaker Explained, "Cluster-Wide Configuration", in the spelling of Pacemaker 3. */
export const CLUSTER_OPTIONS: OptionTable = {
  noun: "cluster option",
  otherwise: "options of resources belong under defaults: { resource: … }",
  unknownWarnsInSimulation: true,
  formerValues: { poweroff: "off", fence: "suicide" },
  ignored: IGNORED_PROPERTIES,
  withoutRules: DECLARED.flatMap(([name, { rules }]) => (rules ? [] : name)),
  kinds: {
    ...Object.fromEntries(DECLARED.map(([name, { kind }]) => [name, kind])),
    // These have no effect.
    "dc-version": "text",
    "cluster-infrastructure": "text",
    "last-lrm-refresh": "text",
    "is-managed-default": "boolean",
    "default-resource-stickiness": "score",
    "default-action-timeout": "duration",
    "fencing-max-attempts": "score",
    "fencing-reaction": ["stop", "panic"],
    "fence-remote-without-quorum": "boolean",
    "node-pending-timeout": "duration",
    "cluster-delay": "duration",
    "dc-deadtime": "duration",
    "cluster-ipc-limit": "count",
    "cluster-recheck-interval": "duration",
    "election-timeout": "duration",
    "shutdown-escalation": "duration",
    "join-integration-timeout": "duration",
    "join-finalization-timeout": "duration",
    "transition-delay": "duration",
    "pe-error-series-max": "integer",
    "pe-warn-series-max": "integer",
    "pe-input-series-max": "integer",
    "enable-acl": "boolean",
    "shutdown-lock": "boolean",
    "shutdown-lock-limit": "duration",
  },
  formerNames: {
    ...FORMER_OPTIONS,
    "crmd-integration-timeout": "join-integration-timeout",
    "crmd-finalization-timeout": "join-finalization-timeout",
    "crmd-transition-delay": "transition-delay",
  },
};
