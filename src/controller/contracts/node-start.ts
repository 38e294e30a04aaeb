import type { LoadedRaft } from "../../consensus/raft-types.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { LocalManagerOptions } from "../../lrm/local-events.ts";
import type { StartedResource } from "../../model/agents/operation.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { Planner, SlicedPlanner } from "./coordinator-ports.ts";

/** What a node starts with. */
export interface NodeOptions {
  readonly self: string;
  /** Grows with every start of this daemon. */
  readonly incarnation: number;
  /** What the local file says; in force until the cluster has committed something. */
  readonly definition: Definition;
  readonly stored: LoadedRaft;
  readonly planner: Planner;
  readonly slicedPlanner?: SlicedPlanner;
  readonly environment: LocalManagerOptions["environment"];
  /** What earlier daemons started on this host and did not stop, as told by `remember`. */
  readonly remembered?: readonly StartedResource[];
  /** The timeline, as the daemons before this one have kept it. */
  readonly timeline?: readonly TimelineEntry[];
  /** The daemon before this one said that it would be back, and the others wait until then at least. */
  readonly awaitedUntil?: Instant;
  /** Messaging tells when this node can speak, or that it cannot: only then it begins to listen. */
  readonly awaitsLinks?: boolean;
  /** The zone (IANA name) of the schedules in the definition; UTC where absent. */
  readonly timeZone?: () => string;
  readonly version: string;
  /** Which boot of the machine this is; default: every start of the daemon counts as one. */
  readonly boot?: string;
  readonly now: Instant;
  readonly wall: WallTime;
}
