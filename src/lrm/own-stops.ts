import { parseBoolean } from "../core/written-boolean.ts";
import type { AgentTimeouts, OperationRequest, StopOrder } from "../model/agents/operation.ts";
import { resourceIdOf } from "../model/definition/instance-id.ts";
import { timeoutOf } from "./advertised-timeouts.ts";
import { asStarted, ownRequest } from "./as-started.ts";

export interface PlannedRequest {
  readonly request: OperationRequest;
  /** No timeout is configured: the one that the agent suggests applies, if it is longer. */
  readonly isTimeoutDefault: boolean;
}

/** The requests that a DC would send to stop a primitive on this node. */
export interface PlannedStop {
  readonly stop: PlannedRequest | undefined;
  readonly demote: PlannedRequest | undefined;
  readonly order: StopOrder | undefined;
}

/** By the ids of the primitives in the definition. */
export type StopPlan = ReadonlyMap<string, PlannedStop>;

/** For a resource that was removed before this daemon started. */
const UNPLANNED_TIMEOUT_MIN_MS = 20_000;

/** Describes the stops that run without an order from the DC, in the daemon or in its guardian. */
export class OwnStops {
  /** The plan of the current definition. */
  plan: StopPlan = new Map();
  timeouts: AgentTimeouts | undefined;
  #inForce: StopPlan = this.plan;
  #basis: readonly unknown[] = [];

  get inForce(): StopPlan {
    return this.#inForce;
  }

  /** Adopts `plan`, except for the lanes in which a removed resource is still active. */
  update(active: readonly string[]): void {
    const { plan } = this;
    if (this.#inForce === plan || (this.#basis[0] === plan && this.#basis[1] === active)) return;
    this.#basis = [plan, active];
    const before = this.#inForce;
    const removed = active.map(resourceIdOf).filter((id) => !plan.has(id));
    const lanes = new Set(removed.flatMap((id) => before.get(id)?.order?.lane ?? []));
    // These share one lane, whose number the new plan does not use.
    const kept = [...before].flatMap(([id, { order, ...requests }]): [string, PlannedStop][] =>
      order && lanes.has(order.lane)
        ? [[id, { ...requests, order: { ...order, lane: plan.size } }]]
        : [],
    );
    this.#inForce = kept.length === 0 ? plan : new Map([...plan, ...kept]);
  }

  orderOf(instance: string): StopOrder | undefined {
    return this.#inForce.get(resourceIdOf(instance))?.order;
  }

  request(started: OperationRequest, operation: "stop" | "demote", term: number): OperationRequest {
    const { resource, agent } = started;
    const planned = this.#inForce.get(resourceIdOf(resource))?.[operation];
    const request = planned ? asStarted({ ...planned.request, resource }, started) : started;
    const timeoutMs = Math.max(
      request.timeoutMs,
      planned ? 0 : UNPLANNED_TIMEOUT_MIN_MS,
      planned?.isTimeoutDefault === false ? 0 : (timeoutOf(this.timeouts, agent, operation) ?? 0),
    );
    const own = ownRequest(request, operation, term);
    const meta = { ...own.meta, ...notifyLists(request, operation) };
    return { ...own, meta, timeoutMs, fatalFailure: true };
  }
}

/**
 * The lists of a clone with notifications, as for a node that sees no other instance. Some agents
 * refuse to run without them. As in a DC's requests, an empty list is a space.
 */
function notifyLists(
  { resource, meta }: OperationRequest,
  operation: "stop" | "demote",
): Record<string, string> {
  if (parseBoolean(meta["CRM_meta_notify"]) !== true) return {};
  const isDemote = operation === "demote";
  const isUnpromoted = !isDemote && meta["CRM_meta_promoted_max"] !== undefined;
  const isListed = {
    ...{
      active: true,
      inactive: false,
      start: false,
      stop: true,
      promote: false,
      demote: isDemote,
    },
    ...{ promoted: isDemote, master: isDemote, unpromoted: isUnpromoted, slave: isUnpromoted },
  };
  return Object.fromEntries(
    Object.entries(isListed).flatMap(([list, isIn]) => [
      [`CRM_meta_notify_${list}_resource`, isIn ? resource : " "],
      [`CRM_meta_notify_${list}_uname`, (isIn && meta["CRM_meta_on_node"]) || " "],
    ]),
  );
}
