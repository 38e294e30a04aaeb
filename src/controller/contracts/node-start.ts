import type { LoadedRaft } from "../../consensus/raft-types.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { LocalManagerOptions } from "../../lrm/local-events.ts";
import type { StartedResource } from "../../model/agents/operation.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { StoppedValues } from "../../model/definition/stopped-settings.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { Planner, SlicedPlanner } from "./coordinator-ports.ts";

export interface NodeOptions {
  readonly self: string;
  /** Grows with every start of this daemon. */
  readonly incarnation: number;
  /** The definition from the local file, in force until the cluster has committed one. */
  readonly definition: Definition;
  /** Settings that were changed while the daemon was stopped. They override the definition. */
  readonly offline?: StoppedValues;
  readonly stored: LoadedRaft;
  readonly planner: Planner;
  readonly slicedPlanner?: SlicedPlanner;
  readonly environment: LocalManagerOptions["environment"];
  /** The resources that earlier daemons started and did not stop, as stored by `remember`. */
  readonly remembered?: readonly StartedResource[];
  /** The timeline that earlier daemons stored. */
  readonly timeline?: readonly TimelineEntry[];
  /** The previous daemon announced its restart, and the peers wait at least until this time. */
  readonly awaitedUntil?: Instant;
  /** The seats that the previous daemon held at that announcement. */
  readonly seats?: readonly string[];
  /** Delays the listening period until messaging reports whether this node can send. */
  readonly awaitsLinks?: boolean;
  /** The zone (IANA name) of the schedules in the definition; UTC where absent. */
  readonly timeZone?: () => string;
  readonly version: string;
  /** The boot id of the machine. By default, every daemon start counts as a boot. */
  readonly boot?: string;
  /** No daemon has reported `boot-wait-over` since the machine booted. */
  readonly hasBooted?: boolean;
  readonly stateDir?: string;
  readonly now: Instant;
  readonly wall: WallTime;
}
