import type { Millis } from "../../core/units.ts";
import type { TicketStatus } from "../../model/cluster-status.ts";
import type { AgentName, ResourceDefinition } from "../../model/policy-definition.ts";
import type { ConfiguredOperation } from "./history-entries.ts";
import type { RoleRank } from "./roles.ts";

export type MultipleActive = "stop_start" | "stop_only" | "block" | "stop_unexpected";

/** What the definition says of it: merged meta attributes, and what is parsed out of them. */
export class ResourceConfig {
  /** With its template merged in. */
  definition: ResourceDefinition | undefined;
  agent: AgentName | undefined;
  meta: ReadonlyMap<string, string> = new Map();
  /** As they are where no node is meant; rules may make them differ between nodes. */
  params: ReadonlyMap<string, string> = new Map();
  operations: readonly ConfiguredOperation[] = [];
  utilization = new Map<string, number>();
  /** `resource-stickiness` or `failback`: what staying where it is counts. */
  stickiness = 0;
  /** `failback`: how long a better node must have been fit; undefined: it says nothing. */
  failbackMs: Millis | undefined;
  /** 0: no number of failures bans it from a node. */
  migrationThreshold = 1_000_000;
  /** 0: failures do not expire. */
  failureTimeoutMs = 0;
  multipleActive: MultipleActive = "stop_start";
  /** `restart`: it restarts when what it optionally follows restarts. */
  restartType: "ignore" | "restart" = "ignore";
  /** The default of `influence`: whether its needs count for the place of what it depends on. */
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
  /** `target-role`, where it holds the resource back; undefined: nothing does. */
  targetRole: RoleRank | undefined;
  /** The meta attribute `container`: id of what it runs inside. */
  containerId: string | undefined;
}

/** How instances are distinguished and spread. What is inside a clone has the first two as well. */
export class CloneConfig {
  /** Also true of everything outside clones. */
  isUnique = false;
  isPromotable = false;
  ordered = false;
  /** Also of bundles. */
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
