import type { BlockRecord } from "../../cib/block-records.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { LastDrill } from "../../model/definition/drill-result.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";
import type { ResourceHistories } from "../../model/reports/resource-histories.ts";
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

/** The inputs of a status report, all from this node's own view. */
export interface ReportSource {
  readonly self: string;
  readonly version: string;
  readonly wall: WallTime;
  readonly now: Instant;
  readonly definition: Definition;
  /** The definition's policy with the overrides applied. */
  readonly policy: PolicyDefinition;
  readonly cib: Cib;
  readonly dc: string | null;
  readonly acting: string | null;
  readonly term: number;
  readonly quorum: QuorumReport;
  /** Node to incarnation. */
  readonly members: ReadonlyMap<string, number>;
  readonly links: ReadonlyMap<string, readonly LinkReport[]>;
  /** The nodes whose daemons are restarting, with their deadlines. */
  readonly awaited: ReadonlyMap<string, { readonly until: Instant }>;
  readonly collected: CollectedStatus | undefined;
  /** A node's attributes in addition to those in its status. */
  readonly attributes: (node: string) => Readonly<Record<string, string>>;
  /** The contact with a non-member. `isBack` means that it was heard after it left or was fenced. */
  readonly contact: (node: string) => { readonly contact: Contact; readonly isBack: boolean };
  /** The reason why resources are moved away from a member, if any. */
  readonly distrust: (node: string) => Distrust | undefined;
  readonly plan: Plan | undefined;
  /** Nodes that may run resources but have not reported their status. */
  readonly untold?: readonly string[];
  /** The instances of each primitive in the last plan that this DC made from all statuses. */
  readonly lastPlaced?: ReadonlyMap<string, readonly Placement[]>;
  /** The resources active on this node, which are all that it can report without a DC. */
  readonly activeHere: readonly string[];
  readonly blocks?: readonly BlockRecord[];
  /** The primitives that may run on a node without appearing in its status. */
  mayStillRun?(node: string): readonly string[];
  /** The time of the next retry of a failed primitive, if one is scheduled. */
  readonly nextTry?: (primitive: string) => WallTime | undefined;
  readonly transition: TransitionReport;
  readonly timeline: TroubleSource["timeline"];
  /** The whole timeline, of which `timeline` is the end. */
  readonly histories?: ResourceHistories;
  /** By resource. */
  readonly drills?: ReadonlyMap<string, LastDrill>;
  readonly longest: TroubleSource["longest"];
  /** By primitive id; absent without a DC. */
  readonly failovers?: ReadonlyMap<string, FailoverTimes>;
  readonly worstFailovers?: ReadonlyMap<string, FailoverTimes>;
  readonly warnings: readonly StatusWarning[];
  readonly fencing: StatusReport["fencing"];
  readonly behind: readonly string[];
}
