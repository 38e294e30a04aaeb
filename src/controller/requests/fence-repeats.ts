import { saysOff } from "../../cib/away-nodes.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { ControlReply, ControlRequest, FenceReport } from "../../model/reports/control.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";
import { INTERRUPTED } from "../fencing/dc-handover.ts";

type FenceRequest = Extract<ControlRequest, { method: "fence" }>;
type Route = (request: ControlRequest, respond: Respond) => void;

/** The polling interval and the timeout for finding the next DC. */
const AGAIN_MS: Millis = 300;
const SUCCESSOR_MS: Millis = 10_000;

const ATTEMPTS_MAX = 5;

const HINT = "`paceline fence history` on a node with quorum shows whether the command took effect";

interface Command {
  readonly request: FenceRequest;
  readonly respond: Respond;
  /** Whether a record shows that the command has had its effect. */
  readonly isResult: (record: FencingRecord) => boolean;
  attempts: number;
}

interface Waiting {
  readonly command: Command;
  readonly failure: ControlReply;
  readonly until: Instant;
  dueAt: Instant;
}

/**
 * Carries fence commands across a change of the DC, on the node where they were typed. Scripts
 * act on the exit code. The next DC's history shows whether an interrupted command has succeeded. Only
 * otherwise is it repeated, so that a node is not rebooted twice.
 */
export class FenceRepeats {
  readonly #node: NodeFacts;
  readonly #route: Route;
  readonly #waiting = new Set<Waiting>();

  constructor(node: NodeFacts, route: Route) {
    this.#node = node;
    this.#route = route;
  }

  nextDeadline(): Instant | undefined {
    return earliest([...this.#waiting].map(({ dueAt }) => dueAt));
  }

  begin(request: FenceRequest, respond: Respond): void {
    this.#send({ request, respond, isResult: resultTest(this.#node, request), attempts: 0 });
  }

  tick(now: Instant): void {
    for (const waiting of [...this.#waiting].filter(({ dueAt }) => dueAt <= now)) {
      waiting.dueAt = now + AGAIN_MS;
      if (now < waiting.until && !mayRepeat(this.#node, waiting.command.request)) continue;
      this.#waiting.delete(waiting);
      this.#route({ method: "fence-history" }, (reply) => this.#resume(waiting, reply));
    }
  }

  #send(command: Command): void {
    command.attempts += 1;
    this.#route(command.request, (reply) => {
      if (reply.ok || (reply.code !== "NO_DC" && reply.code !== INTERRUPTED)) {
        command.respond(reply);
        return;
      }
      const { now } = this.#node;
      const failure = fail(reply.code, reply.message, HINT);
      this.#waiting.add({ command, failure, until: now + SUCCESSOR_MS, dueAt: now + AGAIN_MS });
    });
  }

  #resume(waiting: Waiting, history: ControlReply): void {
    const { command, failure, until } = waiting;
    const { request, respond, isResult, attempts } = command;
    const record = history.ok ? (history.result as FencingRecord[]).find(isResult) : undefined;
    if (record !== undefined) respond(ok(reportOf(request, record)));
    // A confirmation may no longer be true.
    else if (request.action === "confirm" || attempts >= ATTEMPTS_MAX) respond(failure);
    else if (history.ok && mayRepeat(this.#node, request)) this.#send(command);
    else if (this.#node.now < until) this.#waiting.add(waiting);
    else respond(failure);
  }
}

/** A minority does not switch a node off again: the others may have rebooted it, and given it resources. */
function mayRepeat(node: NodeFacts, { action, target }: FenceRequest): boolean {
  if (coordinatorOf(node) === undefined) return false;
  if (action === "status" || action === "test" || action === "on") return true;
  return isQuorate(node) || node.view?.quorum.needsDismissal.includes(target) === true;
}

function resultTest(node: NodeFacts, { action, target }: FenceRequest): Command["isResult"] {
  const earlier = new Set(node.cib.fencing.filter(saysOff).map(({ id }) => id));
  const incarnation = node.members().get(target) ?? node.incarnations.get(target);
  return (record) => {
    if (record.target !== target || !saysOff(record) || earlier.has(record.id)) return false;
    // This node's CIB may have lacked the fencing of an earlier incarnation.
    if ((record.incarnation ?? 0) < (incarnation ?? 0)) return false;
    if (action === "confirm") return record.outcome === "confirmed-by-operator";
    return record.action === action;
  };
}

function reportOf(
  { action, target }: FenceRequest,
  { outcome, device, detail }: FencingRecord,
): FenceReport {
  return {
    target,
    action,
    outcome: outcome === "confirmed-by-operator" ? outcome : "succeeded",
    ...(device !== undefined && { device }),
    ...(detail !== undefined && { detail }),
  };
}
