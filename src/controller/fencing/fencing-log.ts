import type { Millis } from "../../core/units.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { TimelineFact } from "../../model/reports/timeline-fact.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { FencingRequest, PendingFencing } from "./fencing-types.ts";

export type Fenced = Extract<FencerOutput, { kind: "fenced" }>;

/** A node that is lost later than this after a failed `off` is not lost because of it. */
const OPEN_OFF_MS: Millis = 120_000;

/**
 * The cluster fences a node again after an `off` that has no result, or that does not name the incarnation.
 * That fencing must not switch the node on.
 */
export function followsOpenOff(
  node: NodeFacts,
  { target, operation, byHand }: FencingRequest,
): boolean {
  const last = node.cib.fencing.findLast((record) => record.target === target);
  if (operation !== "reboot" || byHand || last?.action !== "off") return false;
  const hasBooted =
    (node.incarnations.get(target) ?? 0) > (last.incarnation ?? Number.POSITIVE_INFINITY);
  if (hasBooted || last.over || last.outcome === "withdrawn") return false;
  const isRecent = node.wall() - (last.finishedAt ?? 0) < OPEN_OFF_MS;
  return last.outcome !== "failed" || isRecent;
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

/** Adds a fencing step to the timeline. */
export function recordStep(node: ThisNode, fact: Extract<TimelineFact, { node: string }>): void {
  const where = { node: fact.node };
  const entry = node.incidents.timeline.step(node.wall(), "fencing", fact, where);
  node.out.push({ kind: "timeline", entry });
}
