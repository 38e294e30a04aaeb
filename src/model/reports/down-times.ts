import type { WallTime } from "../../core/units.ts";
import { isDegradedCode } from "../agents/exit-code.ts";
import { resourceIdOf } from "../definition/instance-id.ts";
import type { TimelineEntry } from "./control.ts";
import { mayBeLeft, onsetOf } from "./incident-times.ts";
import type { ResourceHistories } from "./resource-histories.ts";

/** An instance of an anonymous clone has no lasting number, so it is identified by `node`. */
export interface Instance {
  readonly id: string;
  readonly node?: string;
}

interface Course {
  /** The node on which it was last started, until it is stopped there. */
  on: string | undefined;
  since: WallTime | undefined;
  /** A failure ended its service, not a deliberate stop. */
  hasFailed: boolean;
  /** The cluster is still reacting to a failure, so a stop or a further failure is nothing new. */
  isRecovering: boolean;
}

const STARTS: readonly string[] = ["start", "migrate_from"];

/**
 * When an instance that is stopped or failed went out of service; undefined if the timeline does not say.
 * The nodes' operation histories cannot tell: each retry replaces them, and a lost node takes its own along.
 */
export function downSince(histories: ResourceHistories, instance: Instance): WallTime | undefined {
  const course: Course = { on: undefined, since: undefined, hasFailed: false, isRecovering: false };
  const primitive = resourceIdOf(instance.id);
  const isSingle = instance.id === primitive && instance.node === undefined;
  for (const entry of histories.of(primitive)) {
    const { resource, node, phase, fact, outages = [] } = entry;
    if (resource === undefined) {
      if (node !== undefined && node === course.on) takeNodeEvent(course, entry, primitive);
    } else if (instance.node === undefined ? resource === instance.id : node === instance.node) {
      takeOperation(course, entry, isSingle);
    }
    const outage = isSingle && outages.find(({ name }) => name === primitive);
    if (outage) missStart(course, outage.since);
    if (phase === "stable" ? !mayBeLeft(primitive, entry) : fact?.code === "SOLVED") {
      course.isRecovering = false;
    }
  }
  return course.since;
}

function takeOperation(course: Course, entry: TimelineEntry, isSingle: boolean): void {
  const { at, fact } = entry;
  if (fact?.code === "OPERATION_FAILED") {
    if (STARTS.includes(fact.operation)) missStart(course, at);
    else if (!isDegradedCode(fact.rc)) fail(course, onsetOf(entry));
  }
  if (fact?.code !== "OPERATION_DONE") return;
  const { operation, node, stillOn } = fact;
  if (STARTS.includes(operation)) run(course, node);
  else if (operation !== "stop") return;
  // A second copy was stopped.
  else if (isSingle && stillOn !== undefined) run(course, stillOn);
  else if ((course.on ?? node) === node) stop(course, at);
}

function takeNodeEvent(course: Course, entry: TimelineEntry, primitive: string): void {
  const { at, fact, downSince: offSince, lacksQuorum } = entry;
  if (fact?.code === "NODE_LEFT" && !fact.active.includes(primitive)) stop(course, at);
  // A side without quorum also loses nodes that continue to serve.
  else if (fact?.code === "LAST_HEARTBEAT" && lacksQuorum !== true) fail(course, at);
  else if (offSince !== undefined) {
    if (!course.hasFailed) fail(course, offSince);
    course.on = undefined;
  }
}

function run(course: Course, node: string): void {
  Object.assign(course, { on: node, since: undefined, hasFailed: false, isRecovering: false });
}

function stop(course: Course, at: WallTime): void {
  course.on = undefined;
  if (!course.isRecovering) Object.assign(course, { since: at, hasFailed: false });
}

function fail(course: Course, at: WallTime): void {
  if (!course.isRecovering) course.since = at;
  Object.assign(course, { hasFailed: true, isRecovering: true });
}

/** It should have started by this time. That continues an earlier outage, or begins one. */
function missStart(course: Course, at: WallTime): void {
  if (!course.hasFailed) course.since = at;
  Object.assign(course, { hasFailed: true, isRecovering: true });
}
