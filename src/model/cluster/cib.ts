import type { WallTime } from "../../core/units.ts";
import type { Rename } from "../definition/rename.ts";
import type { CarryOver, Forward } from "./carry-over.ts";
import type { ChangeWatch } from "./change-watch.ts";
import type { LeftActive } from "./cluster-status.ts";

/** The replicated cluster information base. Changed only by commands committed through the DC. */
export interface Cib {
  /** Log index of the last command applied. */
  readonly index: number;
  /** The definition in force; undefined before the first apply. */
  readonly definition: DefinitionVersion | undefined;
  /** Earlier definitions, newest last, bounded. */
  readonly history: readonly DefinitionVersion[];
  readonly overrides: readonly Override[];
  readonly fencing: readonly FencingRecord[];
  readonly tickets: readonly TicketRecord[];
  /** Attributes stored by agents, sorted by node and name; absent until the first is set. */
  readonly attributes?: readonly AttributeRecord[];
  /** Nodes that left cleanly and have not joined again; absent until the first one does. By node. */
  readonly departures?: readonly DepartureRecord[];
  /** The former names of attributes; absent until the first rename. */
  readonly forwards?: readonly Forward[];
}

/**
 * Records that a node left cleanly, so it is not fenced. Until it rejoins, it runs only the
 * resources that it was not allowed to stop.
 */
export interface DepartureRecord {
  readonly node: string;
  /** The incarnation that left; later ones are not covered. 0 marks a new node that was never seen. */
  readonly incarnation: number;
  readonly at: WallTime;
  /** Unmanaged resources that the node left running. Older releases omit this field. */
  readonly active?: readonly LeftActive[];
}

/** A permanent attribute of a node, or of the cluster if `node` is absent. */
export interface AttributeRecord {
  readonly node?: string;
  readonly name: string;
  readonly value: string;
}

export interface DefinitionVersion {
  /** Counts up from 1 with every change of the definition. */
  readonly version: number;
  readonly text: string;
  readonly author: string;
  readonly at: WallTime;
  readonly comment?: string;
  /** The nodes of the definition; absent if an older release committed it. */
  readonly nodes?: readonly string[];
  /** Present if it was applied with `--revert-on-failure`. */
  readonly watch?: ChangeWatch;
  /** The renames since the previous version, if all nodes supported them. */
  readonly renames?: readonly Rename[];
}

export type OverrideKind =
  | "standby"
  | "maintenance"
  | "migrate"
  | "ban"
  | "stop"
  | "start"
  | "unmanage"
  | ServerOverrideKind;

/**
 * Overrides for balanced servers: `drain` lets connections finish, `disable` cuts them. Older
 * releases treat both as overrides of a resource that no longer exists.
 */
export type ServerOverrideKind = "drain" | "disable";

export function isServerOverride(kind: OverrideKind): kind is ServerOverrideKind {
  return kind === "drain" || kind === "disable";
}

/** A manual setting by an operator. It is stored apart from the definition, and removed by its own command. */
export interface Override {
  /** `KIND:TARGET` or `KIND:TARGET:NODE`: setting it again replaces it. */
  readonly id: string;
  readonly kind: OverrideKind;
  /** A node (standby, maintenance), a resource, or a server by its `serverId`. */
  readonly target: string;
  /** The destination of a migrate, or the node of a ban. */
  readonly node?: string;
  readonly role?: string;
  readonly author: string;
  readonly reason?: string;
  readonly at: WallTime;
  readonly expires?: WallTime;
  /**
   * `drain`: a standby whose node may be switched off at any time. `move`: a ban that only served to move the resource,
   * and that a later move may replace. Release 0.4 stores this field, and ignores it.
   */
  readonly purpose?: "drain" | "move";
}

export interface FencingRecord {
  /** Unique: DC term and a counter. */
  readonly id: string;
  readonly target: string;
  /** Incarnation of the target that was to be fenced, where known. */
  readonly incarnation?: number;
  readonly action: "off" | "on" | "reboot";
  readonly device?: string;
  readonly requestedBy: string;
  readonly reason: string;
  readonly startedAt: WallTime;
  readonly finishedAt?: WallTime;
  /** `withdrawn`: the fencing is no longer needed. This does not imply that the node is off. */
  readonly outcome: "pending" | "succeeded" | "failed" | "withdrawn" | "confirmed-by-operator";
  readonly detail?: string;
  /** For a reboot: the devices that must restore the power. */
  readonly powerOn?: readonly string[];
  /** Only in reports: the power has not been restored yet. */
  readonly isStillOff?: true;
  /** The node has rejoined since, so this record no longer proves that it is down. */
  readonly over?: true;
}

export interface TicketRecord {
  readonly id: string;
  readonly granted: boolean;
  readonly standby: boolean;
  readonly lastGranted?: WallTime;
}

/** A change of the CIB: plain JSON, deterministic to apply (times are in it, no clock is read). */
export type CibCommand =
  | {
      readonly kind: "apply-definition";
      readonly text: string;
      readonly author: string;
      readonly at: WallTime;
      readonly comment?: string;
      /** The nodes of the definition. */
      readonly nodes?: readonly string[];
      /** Compare-and-swap: refused unless this is the version in force. */
      readonly baseVersion?: number;
      readonly watch?: ChangeWatch;
      readonly carry?: CarryOver;
    }
  | ({ readonly kind: "judge-definition"; readonly version: number } & Pick<
      ChangeWatch,
      "state" | "reason"
    >)
  | { readonly kind: "set-override"; readonly override: Override }
  | { readonly kind: "remove-overrides"; readonly ids: readonly string[] }
  | { readonly kind: "record-fencing"; readonly record: FencingRecord }
  | { readonly kind: "set-ticket"; readonly ticket: TicketRecord; readonly author?: string }
  | {
      readonly kind: "set-attribute";
      readonly node?: string;
      readonly name: string;
      /** If absent, the attribute is removed. */
      readonly value?: string;
    }
  | { readonly kind: "record-departure"; readonly departure: DepartureRecord }
  /** The node is a member again. */
  | { readonly kind: "end-departure"; readonly node: string }
  | { readonly kind: "nothing" };

/** The result of applying a command, returned to its proposer. */
export type CibResult =
  | {
      readonly ok: true;
      readonly index: number;
      readonly version?: number;
      /** The overrides that existed and were removed. */
      readonly removed?: readonly string[];
    }
  | { readonly ok: false; readonly code: string; readonly message: string };
