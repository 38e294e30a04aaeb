import type { Instant, WallTime } from "../../core/units.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { LastDrill } from "../../model/definition/drill-result.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";
import type { Contact, Distrust } from "../../model/reports/status-codes.ts";
import type {
  FailoverTimes,
  LinkReport,
  QuorumReport,
  StatusReport,
  StatusWarning,
  TransitionReport,
} from "../../model/reports/status-report.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { TroubleSource } from "./resource-troubles.ts";

/** What a report is made from. Everything is this node's own view of things. */
export interface ReportSource {
  readonly self: string;
  readonly version: string;
  readonly wall: WallTime;
  readonly now: Instant;
  readonly definition: Definition;
  /** The definition's policy with what was set by hand. */
  readonly policy: PolicyDefinition;
  readonly cib: Cib;
  readonly dc: string | null;
  readonly acting: string | null;
  readonly term: number;
  readonly quorum: QuorumReport;
  /** Node to incarnation. */
  readonly members: ReadonlyMap<string, number>;
  readonly links: ReadonlyMap<string, readonly LinkReport[]>;
  /** Nodes that restart their daemons, and until when they are waited for. */
  readonly awaited: ReadonlyMap<string, { readonly until: Instant }>;
  readonly collected: CollectedStatus | undefined;
  /** Attributes of a node beside those of its status. */
  readonly attributes: (node: string) => Readonly<Record<string, string>>;
  /** What is heard of a node that is no member; `isBack`: after it had left or was fenced. */
  readonly contact: (node: string) => { readonly contact: Contact; readonly isBack: boolean };
  /** Why resources are moved away from a member; undefined: they are not. */
  readonly distrust: (node: string) => Distrust | undefined;
  readonly plan: Plan | undefined;
  /** Nodes that may run something of which this node has not been told. */
  readonly untold?: readonly string[];
  /** The instances of each primitive in the last plan that this DC made from all statuses. */
  readonly lastPlaced?: ReadonlyMap<string, readonly Placement[]>;
  /** What this node knows to be active here: all that it can report without a coordinator. */
  readonly activeHere: readonly string[];
  /** When a primitive that failed is tried again; undefined: it is not. */
  readonly nextTry?: (primitive: string) => WallTime | undefined;
  readonly transition: TransitionReport;
  readonly timeline: TroubleSource["timeline"];
  /** By resource. */
  readonly drills?: ReadonlyMap<string, LastDrill>;
  readonly longest: TroubleSource["longest"];
  /** By the ids of primitives; absent without a coordinator. */
  readonly failovers?: ReadonlyMap<string, FailoverTimes>;
  readonly worstFailovers?: ReadonlyMap<string, FailoverTimes>;
  readonly warnings: readonly StatusWarning[];
  readonly fencing: StatusReport["fencing"];
  readonly behind: readonly string[];
}
