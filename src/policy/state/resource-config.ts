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
  /** For `unpack`, and for passing on as a whole. Other stages read the parsed settings. */
  meta: ReadonlyMap<string, string> = new Map();
  /** The parameters evaluated without a node. Rules may give other values on a specific node. */
  params: ReadonlyMap<string, string> = new Map();
  operations: readonly ConfiguredOperation[] = [];
  utilization = new Map<string, number>();
  /** The score for staying on the current node, from `resource-stickiness` or `failback`. */
  stickiness = 0;
  /** `failback`, if set: how long a better node must have been usable. */
  failbackMs: Millis | undefined;
  /** `failback` as written, for explanations. */
  failbackText: string | undefined;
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
  /** With `host`, a resource in a guest node uses the node attributes of the guest's host. */
  attributeTarget: string | undefined;
  /** The guest node that the resource provides. */
  guestName: string | undefined;
  /** The address of the bundle replica that contains the resource. */
  externalIp: string | undefined;
  providesUnfencing = false;
  allowUnhealthyNodes = false;
  /** A group's members share a node unless it says `collocated: false` (deprecated). */
  isColocatedGroup = true;
  isOrderedGroup = true;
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
  /** Otherwise `max` changes with the number of nodes. */
  isMaxWritten = false;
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
