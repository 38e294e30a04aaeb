import type { Instant, Millis, WallTime } from "../../core/units.ts";
import type { HealthVerdict } from "../../health/outage-watch.ts";
import type { View } from "../../membership/view.ts";
import { isDegradedCode } from "../../model/agents/exit-code.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { DrillResult } from "../../model/definition/drill-result.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type {
  OperatorFact,
  RecordedOutage,
  ServiceFact,
  TimelineFact,
  Undone,
} from "../../model/reports/timeline-fact.ts";
import { changesWords, firstChanges } from "../../model/text/change-words.ts";
import { isChange } from "../../model/text/operation-words.ts";
import { OperationTimes } from "./operation-times.ts";
import { StayingCopies } from "./staying-copies.ts";
import { Timeline } from "./timeline.ts";

/** Pacemaker's execution status of a cancelled operation. */
const STATUS_CANCELLED = 1;

/** Records the phases of incidents in the timeline: fault, detection, decision, recovery, stable. */
export class IncidentRecorder {
  readonly timeline: Timeline;
  readonly times = new OperationTimes();
  readonly #publish: (entry: TimelineEntry) => void;
  #startedAt: WallTime | undefined;
  /** The last decision, kept until it has a result, so that a repetition is not recorded. */
  #decided: string | undefined;
  /** The last wait for a release. It is recorded only if a decision follows. */
  #release: { readonly nodes: readonly string[]; endedAt?: WallTime } | undefined;
  #staying: StayingCopies | undefined;
  /** The nodes that were leaving when the last plan was made. */
  #leaving: readonly string[] = [];

  constructor(origin: string, publish: (entry: TimelineEntry) => void) {
    this.timeline = new Timeline(origin);
    this.#publish = publish;
  }

  /** When the current transition was planned, if this node planned it. */
  get startedAt(): WallTime | undefined {
    return this.#startedAt;
  }

  /** `active`: resources that still run on a node that left. */
  lost(
    lost: View["lost"][number],
    wall: WallTime,
    now: Instant,
    active: readonly string[] = [],
    graceMs: Millis = 0,
  ): void {
    this.#decided = undefined;
    const { node, reason } = lost;
    this.#staying?.lost(node);
    if (reason === "left") {
      // The node's own entry may arrive before it leaves the view, and is then published instead.
      const own = this.timeline.leaveOf(node, lost.incarnation);
      const fact = { code: "NODE_LEFT", node, active } as const;
      this.#publish(own ?? this.timeline.seen(wall, "note", fact, { node }));
      return;
    }
    const heard = Math.round(wall - Math.max(0, now - lost.lastHeard));
    this.#publish(this.timeline.seen(heard, "fault", { code: "LAST_HEARTBEAT", node }, { node }));
    const fact = { code: "NODE_LOST", node, reason, ...(graceMs > 0 && { graceMs }) } as const;
    this.#publish(this.timeline.seen(wall, "detection", fact, { node }));
  }

  /** Records an announced restart. One observer keeps the entry in case the node returns as DC. */
  restarts(node: string, wall: WallTime, isFirstWitness: boolean): void {
    const fact = { code: "NODE_RESTARTS", node } as const;
    if (isFirstWitness) this.#publish(this.timeline.seenOnBehalf(wall, fact, node));
    else this.#publish(this.timeline.seen(wall, "note", fact, { node }));
  }

  /** Records this node's departure. If all nodes leave at once, no other node can record it. */
  leaves(node: string, wall: WallTime, active: readonly string[]): void {
    const fact = { code: "NODE_LEFT", node, active } as const;
    this.#publish(this.timeline.witnessed(wall, fact, { node }));
  }

  /** Records an operator's change, which explains the cluster's next actions. */
  byHand(fact: OperatorFact, wall: WallTime): void {
    this.#publish(this.timeline.note(wall, fact));
  }

  /** Records a fact that only this node can observe, whether or not it is the DC. */
  witnessed(fact: TimelineFact, wall: WallTime, where: { node: string; resource?: string }): void {
    this.#publish(this.timeline.witnessed(wall, fact, where));
  }

  failed(fact: ServiceFact, wall: WallTime): void {
    this.#publish(this.timeline.fault(wall, fact));
  }

  /** `detail`: the result in words. */
  drilled(drill: DrillResult, detail: string, author: string, wall: WallTime): void {
    const { name, outcome } = drill;
    const fact = { code: "DRILL_ENDED", name, outcome, detail, author } as const;
    this.#publish(this.timeline.note(wall, fact, { drill }));
  }

  /** The previous daemon of this node went down, and its resources with it. */
  returned(node: string, downSince: WallTime, wall: WallTime): void {
    const fact = { code: "NODE_BACK", node, downMs: Math.max(0, wall - downSince) } as const;
    this.#publish(this.timeline.witnessed(wall, fact, { node, downSince }));
  }

  /** Notes the lost nodes that the DC currently waits for. */
  awaitsRelease(nodes: readonly string[], wall: WallTime): void {
    if (nodes.length > 0) this.#release = { nodes };
    else if (this.#release !== undefined) this.#release.endedAt ??= wall;
  }

  #recordRelease(decidedAt: WallTime): void {
    const { nodes = [], endedAt } = this.#release ?? {};
    if (endedAt === undefined) return;
    this.#release = undefined;
    const at = Math.min(endedAt, decidedAt);
    if (!this.timeline.wasOpenAt(at)) return;
    this.#publish(this.timeline.step(at, "detection", { code: "RELEASE_AWAITED", nodes }));
  }

  planned(plan: Plan, transitionId: number, wall: WallTime, leaving: readonly string[] = []): void {
    this.#leaving = leaving;
    this.#startedAt = wall;
    this.#staying = new StayingCopies(plan);
    // Blocked changes, such as those that lack quorum, are not recorded as decisions.
    const doable = plan.summary.filter((row) => row.blocked !== true);
    if (doable.length === 0) return;
    const changes = firstChanges(doable);
    const decided = changesWords(changes);
    if (decided === this.#decided) return;
    this.#decided = decided;
    this.#recordRelease(wall);
    const fact = { code: "DECIDED", transition: transitionId, ...changes } as const;
    this.#publish(this.timeline.step(wall, "decision", fact));
  }

  result(result: OperationResult, wall: WallTime): void {
    const { record, resource, node, refused } = result;
    // The order was superseded and never ran, so the result says nothing about the resource.
    if (refused !== undefined && refused !== "queue-full") return;
    if (record.status === STATUS_CANCELLED) return;
    this.times.note(result);
    const expected = record.expectedRc ?? 0;
    const { operation } = record;
    const where = { node, resource, operation };
    if (record.rc === expected && record.status === 0) {
      if (!isChange(operation)) return;
      this.#decided = undefined;
      const stillOn = this.#staying?.after(operation, resource, node);
      const rest = stillOn === undefined ? {} : { stillOn };
      const leave = operation === "stop" &&
        this.#leaving.includes(node) && { isLeaving: true as const };
      const fact = { code: "OPERATION_DONE", ...where, ...rest, ...leave } as const;
      this.#publish(this.timeline.step(wall, "recovery", fact, where));
      return;
    }
    const isProbe = operation === "monitor" && record.intervalMs === 0;
    if (isProbe || (isDegradedCode(record.rc) && this.#hasOutage(resource))) return;
    this.#staying?.failed(resource, node);
    this.#decided = undefined;
    const { rc, status, exitReason } = record;
    const { unnoticedMs = 0 } = result;
    const why = { ...(exitReason ? { exitReason } : {}), ...(unnoticedMs > 0 && { unnoticedMs }) };
    const fact = { code: "OPERATION_FAILED", ...where, rc, status, ...why } as const;
    this.#publish(this.timeline.fault(wall, fact, where));
  }

  #hasOutage(instance: string): boolean {
    return this.timeline.state().outages.some(({ name }) => name === resourceIdOf(instance));
  }

  /** Records the outages that have begun or ended, and ends the incident if the cluster is at rest. */
  judged(wall: WallTime, { begun, ended, left }: HealthVerdict): void {
    const { timeline } = this;
    // Without quorum, the other side may be serving the clients.
    const outages = timeline.lacksQuorum ? [] : begun.map(({ undone: _, ...outage }) => outage);
    const isKnownFault = left !== undefined && timeline.state().isRecovering;
    if (begun.length > 0 && !isKnownFault) {
      const since = Math.min(wall, ...begun.map((each) => each.since));
      this.#publish(
        timeline.outage(
          wall,
          since,
          begun.map(({ undone }) => undone),
          outages,
        ),
      );
    }
    if (left !== undefined) this.settled(wall, left, isKnownFault ? outages : []);
    const open = new Set(timeline.state().outages);
    const restored = ended.filter((each) => open.has(each));
    if (restored.length > 0)
      this.#publish(timeline.note(wall, { code: "RESTORED", outages: restored }));
  }

  /** Ends the recovery. The incident stays unresolved while anything is `left`. */
  settled(wall: WallTime, left: readonly Undone[], outages: readonly RecordedOutage[] = []): void {
    this.#decided = undefined;
    this.#staying = undefined;
    for (const entry of this.timeline.stable(wall, left, outages)) this.#publish(entry);
  }
}
