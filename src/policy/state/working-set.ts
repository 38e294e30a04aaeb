import type { RunningOperation } from "../../model/agents/running-operation.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import type { Failback } from "../../model/definition/failback.ts";
import type {
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { PlanNotice } from "../../model/reports/plan.ts";
import { UTC } from "../rules/time-zone.ts";
import type { ClusterOptions } from "./engine-options.ts";
import type { Action, Colocation, Node, Resource, Variant } from "./entities.ts";
import type { Ticket } from "./resource-config.ts";
import type { NestedWork } from "./work.ts";
import type {
  Demand,
  FailcountClear,
  LateCheck,
  LocationUse,
  Notifications,
  NotifiedTask,
  Ordering,
  SharedParams,
  UnpackServices,
} from "./working-parts.ts";

/**
 * The working set holds the state of one run of the engine. `unpack/` fills it from the definition
 * and the status, the stages in make-plan.ts update it, and it is discarded once the plan is built.
 * It is private to src/policy.
 */

/** The steps that each variant implements in its own way. They are called through variant.ts. */
interface VariantMethods {
  assign(
    ws: WorkingSet,
    resource: Resource,
    prefer: Node | undefined,
    stopIfFail: boolean,
  ): NestedWork<Node | undefined>;
  createActions(ws: WorkingSet, resource: Resource): void;
  addInternalConstraints(ws: WorkingSet, resource: Resource): void;
  /** Applies a colocation whose primary is of this variant. */
  colocateAsPrimary: ApplyColocation;
  /** Takes precedence over the primary's method, for a dependent that is not a primitive. */
  colocateAsDependent?: ApplyColocation;
}

type ApplyColocation = (
  ws: WorkingSet,
  dependent: Resource,
  primary: Resource,
  colocation: Colocation,
) => number;

export type VariantTable = Readonly<Record<Variant, VariantMethods>>;

export class WorkingSet {
  readonly definition: PolicyDefinition;
  readonly status: ClusterStatus;
  /** Seconds since the epoch. */
  readonly nowSeconds: number;
  /** The time zone for times without an offset. */
  readonly timeZone: string;
  options!: ClusterOptions;
  services!: UnpackServices;
  /** Set by make-plan.ts; unpacking does not need it. */
  variants!: VariantTable;
  quorate = false;
  dcNode: Node | undefined;
  readonly nodes: Node[] = [];
  readonly nodeByName = new Map<string, Node>();
  readonly nodeById = new Map<string, Node>();
  /** Top-level resources in the order of the definition, orphans after them. */
  readonly resources: Resource[] = [];
  /** Every resource of the tree by instance id; clones' instances also as `rsc:N`. */
  readonly resourceById = new Map<string, Resource>();
  /** Resources and their instances, by id in the definition. */
  readonly byBaseId = new Map<string, Resource[]>();
  /** The nodes that bundle containers provide. Each runs only its contained resource. */
  readonly bundleNodes = new Set<Node>();
  /** Nodes whose bundle or history is not unpacked yet. Earlier resources do not see them. */
  readonly hiddenNodes = new Set<Node>();
  readonly tickets = new Map<string, Ticket>();
  readonly tags = new Map<string, readonly string[]>();
  /** Template id → primitives made from it. */
  readonly templateUsers = new Map<string, readonly string[]>();
  readonly colocations: Colocation[] = [];
  readonly locations: LocationUse[] = [];
  readonly orderings: Ordering[] = [];
  readonly actions: Action[] = [];
  /** Actions without a resource, by key. */
  readonly singletons = new Map<string, Action>();
  readonly failcountClears: FailcountClear[] = [];
  readonly lateChecks: LateCheck[] = [];
  readonly demands: Demand[] = [];
  /** Containers that must be restarted because of a failure inside them. */
  readonly containersToStop: Resource[] = [];
  readonly notices: PlanNotice[] = [];
  /** At least one fence device is configured and active, or a watchdog (as Pacemaker's flag). */
  haveFenceDevice = false;
  haveRemoteNodes = false;
  /** At least one resource has a utilization. */
  haveUtilization = false;
  /** Seconds since the epoch at which a re-plan is due even if nothing happens. */
  recheckAt: number | undefined;
  /** At least one resource requires unfencing. */
  enableUnfencing = false;
  /** Location constraints for the promoted role, by the resource that they name. */
  readonly promotedLocations = new Map<Resource, LocationUse[]>();
  /** The notification pseudo-actions of clones (notify.ts). */
  readonly notifications = new Map<Resource, Map<NotifiedTask, Notifications>>();
  /** Caches parameters by resource definition. */
  readonly sharedParams = new Map<ResourceDefinition, SharedParams>();
  /** Counts the merge steps along colocation chains (score-merging.ts). */
  merges = 0;
  /** The value of `merges` at the last yield. */
  mergesBeforePause = 0;
  /** The current depth in a colocation chain. */
  mergeDepth = 0;
  /** Counts traversals of the action graph (Action.visit). */
  visits = 0;
  /** The status may come from a report with its secrets masked (simulations). */
  sanitized = false;
  /** Collect where every score came from. */
  explain = false;
  /** See `PlanOptions.wary`. */
  wary = false;
  /** See `PlanOptions`. */
  unnotified: readonly RunningOperation[] = [];
  /** See `PlanOptions.promoting`. */
  promoting: ReadonlyMap<string, readonly string[]> = new Map();
  /** At least one resource has `failback: after`. */
  mayWait = false;
  /** Ids of primitives and groups that wait before they go back to a better node (failback-waits.ts). */
  waiting: ReadonlySet<string> = new Set();
  /** The due and pending failbacks, by resource. */
  failbacks: ReadonlyMap<string, Failback> = new Map();

  constructor(definition: PolicyDefinition, status: ClusterStatus, nowSeconds: number) {
    this.definition = definition;
    this.status = status;
    this.nowSeconds = nowSeconds;
    this.timeZone = status.timeZone ?? UTC;
  }

  /** Records the earliest time at which the plan may change without any event. */
  recheckBy(seconds: number): void {
    if (seconds <= this.nowSeconds) return;
    if (this.recheckAt === undefined || seconds < this.recheckAt) this.recheckAt = seconds;
  }

  notice(
    level: PlanNotice["level"],
    code: string,
    message: string,
    about: Omit<PlanNotice, "level" | "code" | "message"> = {},
  ): void {
    this.notices.push({ level, code, message, ...about });
  }

  /**
   * Indexes a resource by its id and base id. An orphan never replaces a defined resource with the
   * same id.
   */
  register(resource: Resource): void {
    if (!this.resourceById.has(resource.id)) this.resourceById.set(resource.id, resource);
    const same = this.byBaseId.get(resource.baseId);
    if (same) same.push(resource);
    else this.byBaseId.set(resource.baseId, [resource]);
  }
}
