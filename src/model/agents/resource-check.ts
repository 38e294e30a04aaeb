import type { CheckSettings } from "../definition/definition.ts";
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
  /** The virtual addresses that the edit adds, or puts on another interface. Release 0.4 ignores these. */
  readonly addresses?: readonly AddressSetup[];
}

export interface AddressSetup {
  /** Without its prefix length and zone. */
  readonly address: string;
  readonly nic?: string;
  /** No resource has it under the definition in force, so the cluster has not put it on any host. */
  readonly isNew: boolean;
  /** A provider or a load balancer delivers its traffic, the resource brings its own routes, or it is written as /32 or /128. */
  readonly isRouted: boolean;
}

/** A health check to run once. */
export interface CheckSetup {
  readonly kind: "check" | "server-check";
  /** The name of the check, or the id of the server. */
  readonly name: string;
  readonly probe: CheckSettings;
  /** The variables that the command of a server's check gets. */
  readonly env?: Readonly<Record<string, string>>;
}

/**
 * Asks a node whether it could run these resources and checks. This runs agents and commands as root with the caller's
 * parameters, so the read group must never be allowed to send it.
 */
export interface CheckResourcesRequest {
  readonly method: "check-resources";
  readonly node: string;
  readonly setups: readonly ResourceSetup[];
  /** Release 0.4 ignores these, and returns no results for them. */
  readonly checks?: readonly CheckSetup[];
}

export interface ResourceCheck {
  /** With `kind`, the `name` of a `CheckSetup`. */
  readonly resource: string;
  readonly kind?: CheckSetup["kind"];
  readonly node: string;
  /** The result of the agent's `validate-all`. */
  readonly validation: "passed" | "failed" | "not-run";
  readonly problems: readonly SetupProblem[];
  /** Why the check was left out or is incomplete. */
  readonly unchecked?: UncheckedReason;
}

export type UncheckedReason =
  "offline" | "older-release" | "no-answer" | "time-limit" | "side-effects";

export interface SetupProblem {
  readonly code:
    | "AGENT_MISSING"
    | "UNIT_MISSING"
    | "INTERFACE_MISSING"
    | "ADDRESS_OF_HOST"
    | "ADDRESS_OF_GATEWAY"
    | "ADDRESS_OUTSIDE_SUBNETS"
    | "FILE_MISSING"
    | "UNKNOWN_PARAM"
    | "MISSING_PARAM"
    | "VALIDATION_FAILED"
    | "CHECK_NOT_EXECUTABLE"
    | "CHECK_FAILS";
  readonly message: string;
  readonly hint: string;
  readonly parameter?: string;
}
