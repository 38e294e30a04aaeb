import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { RoleRank } from "./roles.ts";

/** The result of comparing recorded digests with the current parameters (see digests.ts). */
export type DigestVerdict = "match" | "unknown" | "changed" | "restart" | "reload";

/** One recorded operation of a resource on a node. */
export interface HistoryEntry {
  readonly record: OperationRecord;
  /** Counted as failed (an unexpected result that is neither expired nor ignored). */
  failed: boolean;
  expired: boolean;
}

interface Recorded {
  readonly nodeIndex: number;
  /** Id under which it was recorded. */
  readonly recordedId: string;
  readonly agent: AgentName;
  readonly records: readonly OperationRecord[];
  /** The only record is a probe that found the resource stopped, so no further checks are needed. */
  readonly quiet: boolean;
  /** Another history of the resource on this node: old records number anonymous instances. */
  readonly earlier: NodeHistory | undefined;
}

/** The history of one resource instance on one node. */
export class NodeHistory implements Omit<Recorded, "records"> {
  readonly nodeIndex: number;
  readonly recordedId: string;
  readonly agent: AgentName;
  readonly quiet: boolean;
  readonly earlier: NodeHistory | undefined;
  readonly #records: readonly OperationRecord[];
  #entries: readonly HistoryEntry[] | undefined;

  constructor({ nodeIndex, recordedId, agent, records, quiet, earlier }: Recorded) {
    this.nodeIndex = nodeIndex;
    this.recordedId = recordedId;
    this.agent = agent;
    this.quiet = quiet;
    this.earlier = earlier;
    this.#records = records;
  }

  /** Sorted by call id, pending last. */
  get entries(): readonly HistoryEntry[] {
    this.#entries ??= this.#records.map((record) => {
      return { record, failed: false, expired: false };
    });
    return this.#entries;
  }
}

/** Iterates over a resource's histories on all nodes. */
export function* allHistories(
  histories: readonly (NodeHistory | undefined)[],
): Generator<NodeHistory> {
  for (const latest of histories) {
    for (let each = latest; each !== undefined; each = each.earlier) yield each;
  }
}

/** A configured operation of a primitive with everything merged (op attributes, meta, op_defaults). */
export interface ConfiguredOperation {
  readonly id: string;
  readonly name: string;
  readonly intervalMs: number;
  /** The role that the operation applies to, if specified. */
  readonly role: RoleRank | undefined;
  readonly enabled: boolean;
  /** Attributes of the operation itself, as written. */
  readonly options: ReadonlyMap<string, string>;
  readonly meta: readonly AttributeSet[];
  readonly params: readonly AttributeSet[];
}

/** The effective settings of an operation, whether configured or not (see operation-config.ts). */
export interface OperationConfig {
  /** The configured operation it comes from, if any. */
  readonly source: ConfiguredOperation | undefined;
  readonly requires: "nothing" | "quorum" | "fencing" | "unfencing";
  readonly onFail:
    | "ignore"
    | "block"
    | "stop"
    | "demote"
    | "restart"
    | "fence"
    | "standby"
    | "restart-container"
    | "reset-remote"
    /** `on-fail: migrate`: bans the resource from the node. */
    | "ban";
  /** The role the resource is left in by a failure. */
  readonly failRole: RoleRank;
  readonly timeoutMs: number;
  /** Neither the operation nor the defaults set a timeout. */
  readonly isTimeoutDefault: boolean;
  readonly startDelayMs: number;
  readonly meta: ReadonlyMap<string, string>;
}
