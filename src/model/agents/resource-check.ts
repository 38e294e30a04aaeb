import type { AgentName } from "../definition/policy-definition.ts";

/** A resource as its agent would see it on one node. */
export interface ResourceSetup {
  readonly resource: string;
  readonly agent: AgentName;
  readonly params: Readonly<Record<string, string>>;
  /** The names lack the prefix `CRM_meta_`. */
  readonly meta: Readonly<Record<string, string>>;
  /** The network interface that it needs. */
  readonly nic?: string;
}

/**
 * Asks a node whether it could run these resources. This runs agents as root with the caller's parameters, so the
 * read group must never be allowed to send it.
 */
export interface CheckResourcesRequest {
  readonly method: "check-resources";
  readonly node: string;
  readonly setups: readonly ResourceSetup[];
}

export interface ResourceCheck {
  readonly resource: string;
  readonly node: string;
  /** The result of the agent's `validate-all`. */
  readonly validation: "passed" | "failed" | "not-run";
  readonly problems: readonly SetupProblem[];
  /** Why the check was left out or is incomplete. */
  readonly unchecked?: UncheckedReason;
}

export type UncheckedReason =
  | "offline"
  | "older-release"
  | "no-answer"
  | "time-limit"
  | "side-effects";

export interface SetupProblem {
  readonly code:
    | "AGENT_MISSING"
    | "UNIT_MISSING"
    | "INTERFACE_MISSING"
    | "FILE_MISSING"
    | "UNKNOWN_PARAM"
    | "MISSING_PARAM"
    | "VALIDATION_FAILED";
  readonly message: string;
  readonly hint: string;
  readonly parameter?: string;
}
