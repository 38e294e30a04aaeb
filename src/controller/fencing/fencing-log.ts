import type { Millis } from "../../core/units.ts";
import type { FenceOperation, FencerOutput } from "../../fencing/fence-types.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { TimelineFact } from "../../model/reports/timeline-fact.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingRequest, FencingState, PendingFencing, Uncommitted } from "./fencing-state.ts";

export type Fenced = Extract<FencerOutput, { kind: "fenced" }>;

/** A node that is lost later than this after a failed `off` is not lost because of it. */
const OPEN_OFF_MS: Millis = 120_000;

/** Assigns a request its CIB record, which all its attempts share. */
export function pendingFencing(
  node: NodeFacts,
  fencing: FencingState,
  request: FencingRequest,
): PendingFencing {
  const { asked, failures } = fencing;
  const { target } = request;
  const key = failureKey(request);
  const underWay = [...asked.values()].find((each) => failureKey(each) === key);
  const before = failures.get(key);
  return {
    ...request,
    ...(followsOpenOff(node, request) && { operation: "off" }),
    id: underWay?.id ?? before?.id ?? nextId(node, fencing),
    startedAt: underWay?.startedAt ?? before?.since ?? node.wall(),
    incarnation: node.incarnations.get(target),
  };
}

/**
 * The cluster fences a node again after an `off` that has no result, or that does not name the incarnation.
 * That fencing must not switch the node on.
 */
function followsOpenOff(node: NodeFacts, { target, operation, byHand }: FencingRequest): boolean {
  const last = node.cib.fencing.findLast((record) => record.target === target);
  if (operation !== "reboot" || byHand || last?.action !== "off") return false;
  const hasBooted =
    (node.incarnations.get(target) ?? 0) > (last.incarnation ?? Number.POSITIVE_INFINITY);
  if (hasBooted || last.over || last.outcome === "withdrawn") return false;
  const isRecent = node.wall() - (last.finishedAt ?? 0) < OPEN_OFF_MS;
  return last.outcome !== "failed" || isRecent;
}

/** Unfencing failures are counted separately from fencing failures. */
export function failureKey(of: { readonly target: string; readonly operation: string }): string {
  return of.operation === "on" ? `on ${of.target}` : of.target;
}

export function recordOf(
  node: NodeFacts,
  result: Fenced,
  request: PendingFencing,
  outcome: FencingRecord["outcome"],
): FencingRecord {
  const { target, operation, device, detail, confirmedBy, powerOn } = result;
  const { incarnation, reason, startedAt, id } = request;
  return {
    id,
    target,
    ...(incarnation === undefined ? {} : { incarnation }),
    action: operation,
    ...(device === undefined ? {} : { device }),
    ...(powerOn === undefined ? {} : { powerOn }),
    requestedBy: confirmedBy ?? request.requestedBy,
    reason,
    startedAt,
    finishedAt: node.wall(),
    outcome,
    detail,
  };
}

/** Records a result that does not permit any recovery. */
export function closeRecord(
  node: ThisNode,
  result: Fenced,
  request: PendingFencing,
  outcome: "failed" | "succeeded" | "withdrawn",
): void {
  if (!isDc(node)) return;
  const record = recordOf(node, result, request, outcome);
  const command = { kind: "record-fencing", record } as const;
  const over = outcome === "succeeded" ? { over: true as const } : {};
  node.events.propose({ ...command, record: { ...record, ...over } }, () => undefined);
}

/** The record of the intent to fence. */
export function pendingRecord(asked: PendingFencing): FencingRecord {
  const { id, target, incarnation, operation, requestedBy, reason, startedAt } = asked;
  return {
    ...{ id, target, action: operation, requestedBy, reason, startedAt, outcome: "pending" },
    ...(incarnation === undefined ? {} : { incarnation }),
  };
}

/** Marks the pending fencings of earlier DCs as failed, because their results are unknown. */
export function closePending(node: ThisNode, fencing: FencingState): void {
  if (!isDc(node)) return;
  const own = openIds(fencing);
  for (const record of node.cib.fencing) {
    if (record.outcome !== "pending" || own.includes(record.id)) continue;
    const detail = "the DC changed before the result was recorded";
    const closed = { ...record, outcome: "failed", finishedAt: node.wall(), detail } as const;
    node.events.propose({ kind: "record-fencing", record: closed }, () => undefined);
  }
}

/** Closes the record of a fencing whose target joined while the record was being committed. */
export function withdrawPending(
  node: ThisNode,
  fencing: FencingState,
  asked: PendingFencing,
): void {
  if (openIds(fencing).includes(asked.id)) return;
  const detail = `${asked.target} has joined before it was fenced`;
  const record = {
    ...pendingRecord(asked),
    outcome: "withdrawn",
    finishedAt: node.wall(),
    detail,
  } as const;
  node.events.propose({ kind: "record-fencing", record }, () => undefined);
}

/** The records that this node will still write. */
function openIds({ asked, uncommitted }: FencingState): string[] {
  return [...asked.values(), ...uncommitted.map((each) => each.record)].map(({ id }) => id);
}

function nextId(node: NodeFacts, fencing: FencingState): string {
  fencing.count += 1;
  return `${node.self}-${node.incarnation}-${fencing.count}`;
}

/**
 * Finds a successful fencing of the target, such as one for quorum, that is not committed yet. It does not count
 * if a later incarnation of the target has been heard.
 */
export function doneUncommitted(
  node: NodeFacts,
  fencing: FencingState,
  { target, operation }: { readonly target: string; readonly operation: FenceOperation },
): Uncommitted | undefined {
  if (operation === "on" || node.members().has(target)) return undefined;
  const current = node.incarnations.get(target);
  return fencing.uncommitted.find(
    ({ record }) =>
      record.target === target && record.action !== "on" && record.incarnation === current,
  );
}

/** Adds a fencing step to the timeline. */
export function recordStep(node: ThisNode, fact: Extract<TimelineFact, { node: string }>): void {
  const where = { node: fact.node };
  const entry = node.incidents.timeline.step(node.wall(), "fencing", fact, where);
  node.out.push({ kind: "timeline", entry });
}
