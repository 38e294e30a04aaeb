import type { Millis } from "../../core/units.ts";
import type { TicketStatus } from "../../model/cluster/cluster-status.ts";
import type { AgentName, ResourceDefinition } from "../../model/definition/policy-definition.ts";
import type { ConfiguredOperation } from "./history-entries.ts";
import type { RoleRank } from "./roles.ts";

export type MultipleActive = "stop_start" | "stop_only" | "block" | "stop_unexpected";

/** A resource's configuration: the merged meta attributes and the settings parsed from them. */
export class ResourceConfig {
  /** The definition with its template merged in. */
  definition: ResourceDefinition | undefined;
  agent: AgentName | undefined;
  meta: ReadonlyMap<string, string> = new Map();
  /** The parameters evaluated without a node. Rules may give other values on a specific node. */
  params: ReadonlyMap<string, string> = new Map();
  operations: readonly ConfiguredOperation[] = [];
  utilization = new Map<string, number>();
  /** The score for staying on the current node, from `resource-stickiness` or `failback`. */
  stickiness = 0;
  /** `failback`, if set: how long a better node must have been usable. */
  failbackMs: Millis | undefined;
  /** 0 disables the threshold. */
  migrationThreshold = 1_000_000;
  /** 0 if failures do not expire. */
  failureTimeoutMs = 0;
  multipleActive: MultipleActive = "stop_start";
  /** With `restart`, even an optional ordering restarts the resource after its predecessor. */
  restartType: "ignore" | "restart" = "ignore";
  /** The default of `influence`: whether the resource affects the placement of its primaries. */
  critical = true;
  allowMigrate = false;
  notify = false;
  needsQuorum = false;
  needsFencing = false;
  needsUnfencing = false;
  isFenceDevice = false;
  /** The connection to a remote or guest node. */
  isRemoteConnection = false;
  /** Remote connection: how long to wait before reconnecting after a failure. */
  remoteReconnectMs = 0;
  /** `target-role`, if it restricts the resource. */
  targetRole: RoleRank | undefined;
  /** The meta attribute `container`: the id of the resource that hosts this one. */
  containerId: string | undefined;
}

/** Clone settings. `isUnique` and `isPromotable` are also set on the resources inside a clone. */
export class CloneConfig {
  /** Always true for primitives and groups outside clones. */
  isUnique = false;
  isPromotable = false;
  ordered = false;
  /** Also applies to bundles. */
  interleave = false;
  max = 0;
  maxPerNode = 1;
  promotedMax = 0;
  promotedMaxPerNode = 0;
}

export interface Ticket {
  readonly id: string;
  granted: boolean;
  standby: boolean;
  readonly status: TicketStatus | undefined;
}

export interface TicketUse {
  readonly id: string;
  readonly ticket: Ticket;
  readonly role: RoleRank;
  readonly lossPolicy: "stop" | "demote" | "fence" | "freeze";
}
