import { note } from "../../core/note.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import { EXECUTION, OCF } from "../../model/agents/exit-code.ts";
import type { OperationResult } from "../../model/agents/operation.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { LastContacts } from "../peers/node-contact.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { AllowedStarts } from "./held-orders.ts";

interface BegunStart {
  readonly key: string;
  readonly lost: string;
  readonly at: Instant;
  /** Whether the result was sent to a DC. */
  isTold: boolean;
}

interface StartsForLoss extends Pick<AllowedStarts, "lost" | "starts"> {
  readonly missedAt: WallTime;
}

/** The starts that this node has begun under standing orders. */
export class BegunStarts {
  /** By resource, for the last loss. */
  readonly starts = new Map<string, BegunStart>();
  /**
   * Set from the step in which they begin to the next tick. A step's outputs are carried out at its end, so
   * the agents would wait for a plan that is made in the same step.
   */
  justAt: Instant | undefined;
  /** Set from the first start until the others are begun. */
  rest: (StartsForLoss & AllowedStarts) | undefined;
}

/** Begins the first due start. Its outputs must be performed before the remaining starts begin. */
export function beginFirstStart(
  node: ThisNode,
  executor: OrderExecutor,
  begun: BegunStarts,
  { lost, starts, allowedUntil }: AllowedStarts,
  lastContacts: LastContacts,
): void {
  const missedAt = node.clock.wall(lastContacts.down(lost)?.at ?? node.now);
  const isActive = new Set(executor.activeResources());
  begun.starts.clear();
  begun.justAt = node.now;
  const due = starts.filter(({ resource }) => !isActive.has(resource));
  begin(node, executor, begun, { lost, missedAt, starts: due.slice(0, 1) });
  begun.rest = { lost, missedAt, allowedUntil, starts: due.slice(1) };
}

/** Begins the remaining starts as one batch. If the lease has expired meanwhile, they are left to the DC. */
export function beginRemainingStarts(
  node: ThisNode,
  executor: OrderExecutor,
  begun: BegunStarts,
): void {
  const { rest } = begun;
  begun.rest = undefined;
  if (rest !== undefined && node.now < rest.allowedUntil) begin(node, executor, begun, rest);
}

function begin(
  node: ThisNode,
  executor: OrderExecutor,
  begun: BegunStarts,
  { lost, missedAt, starts }: StartsForLoss,
): void {
  if (starts.length === 0) return;
  const requests = starts.map((request) => ({ ...request, term: executor.term }));
  node.events.add("lrm", { kind: "execute-all", requests });
  for (const { resource, key } of starts) {
    begun.starts.set(resource, { key, lost, at: node.now, isTold: false });
    const message = `${resource} is started here by a standing order: ${lost} is lost`;
    node.events.later(() =>
      node.out.push(note("info", "standing-order", message, { resource, lost, missedAt })),
    );
  }
}

/**
 * Adds the cause to the result of a start under a standing order, for the timeline. Other messages are unchanged.
 */
export function withCause(
  node: NodeFacts,
  executor: OrderExecutor,
  begun: BegunStarts,
  message: NodeMessage,
): NodeMessage {
  if (message.t !== "result") return message;
  const { resource, key } = message.result;
  const start = begun.starts.get(resource);
  if (start?.key !== key) return message;
  start.isTold = true;
  const agoMs = Math.round(node.now - start.at);
  const { runs } = executor.status().history.find((each) => each.resource === resource) ?? {};
  const tookMs = runs?.find(({ standingFor }) => standingFor !== undefined)?.tookMs ?? agoMs;
  return { ...message, standing: { lost: start.lost, agoMs, tookMs } };
}

/** Answers the DC's start order with the result of the same start under a standing order, if that succeeded. */
export function answeredAlready(
  node: ThisNode,
  executor: OrderExecutor,
  begun: BegunStarts,
  from: string,
  { by, order }: Extract<NodeMessage, { t: "order" }>,
): boolean {
  if (order.kind !== "execute" || order.request.operation !== "start") return false;
  const { resource, key, term, digest } = order.request;
  const start = begun.starts.get(resource);
  if (start === undefined || executor.coordinator !== from) return false;
  const result = resultOf(node, executor, resource, start.key);
  const { rc, status, digest: started } = result?.record ?? {};
  const isStarted = rc === OCF.success && status === EXECUTION.done && started === digest;
  if (result === undefined || !isStarted || !executor.activeResources().includes(resource)) {
    return false;
  }
  begun.starts.delete(resource);
  node.send(from, { t: "result", by, result: { ...result, key, term } });
  return true;
}

/** The result of a start; undefined if it is still running or another operation has followed. */
function resultOf(
  node: NodeFacts,
  executor: OrderExecutor,
  resource: string,
  key: string,
): OperationResult | undefined {
  const { history } = executor.status();
  const operations = history.find((each) => each.resource === resource)?.operations;
  const record = operations?.find(({ transitionKey }) => transitionKey === key);
  if (record === undefined || record.status === EXECUTION.pending) return undefined;
  return { key, term: executor.term, node: node.self, resource, record };
}

/** Sends a new DC the results of the starts that preceded its election. */
export function sendStandingResults(
  node: ThisNode,
  executor: OrderExecutor,
  begun: BegunStarts,
  by: Coordination,
): void {
  const { coordinator } = executor;
  if (coordinator === undefined) return;
  for (const [resource, { key, isTold }] of begun.starts) {
    const result = isTold ? undefined : resultOf(node, executor, resource, key);
    if (result === undefined) continue;
    node.send(coordinator, withCause(node, executor, begun, { t: "result", by, result }));
  }
}
