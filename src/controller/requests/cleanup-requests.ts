import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { failedInstanceOf } from "../../lrm/failcounts.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import type { Coordination } from "../contracts/node-message.ts";
import { fail, ok, type Respond } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { notedTries } from "../retries/retry-memory.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { recentFaults, TIMELINE_LOOK_BACK } from "../timeline/recent-faults.ts";

export type CleanupRequest = Extract<ControlRequest, { method: "cleanup" }>;

/** A node answers before it runs the probe. */
const ANSWER_MS: Millis = 5_000;

const DC_CHANGED = fail("NO_DC", "the DC changed during the cleanup", "try again");

/** Identifies the operation history of a resource on a node. */
export interface HistoryRef {
  readonly resource: string;
  readonly node: string;
}

/** Finds the histories of a resource and its members on a node. An undefined resource or node matches all. */
export function findHistories(
  activeDefinition: ActiveDefinition,
  status: CollectedStatus,
  resource: string | undefined,
  where: string | undefined,
): HistoryRef[] {
  return status
    .memberNames()
    .flatMap((node) => recordedOn(status.get(node)).map((name) => ({ resource: name, node })))
    .filter(matcher(activeDefinition, resource, where));
}

/** A failcount can outlast the history. */
function recordedOn(status: LocalStatus | undefined): string[] {
  const { history = [], attributes = {} } = status ?? {};
  const counted = Object.keys(attributes).flatMap((name) => failedInstanceOf(name) ?? []);
  return [...new Set([...history.map(({ resource }) => resource), ...counted])];
}

function matcher(
  activeDefinition: ActiveDefinition,
  resource: string | undefined,
  where: string | undefined,
): (each: Partial<HistoryRef>) => boolean {
  const wanted = resource === undefined ? undefined : activeDefinition.expand(resource);
  return ({ resource: name = "", node }) =>
    (where === undefined || node === where) &&
    (wanted === undefined || wanted.has(resourceIdOf(name)) || wanted.has(name));
}

interface OpenCleanup {
  readonly by: Coordination;
  readonly cleaned: readonly HistoryRef[];
  /** The number of orders that each node has yet to confirm. */
  readonly unconfirmed: Map<string, number>;
  readonly until: Instant;
  readonly respond: Respond;
  isRefused: boolean;
}

/**
 * Clears failures and histories, so that the resources are probed again. A request is answered once the nodes have
 * confirmed their orders. Their status then shows the probes, so a `wait` that follows covers them under any DC.
 */
export class Cleanups {
  readonly #node: ThisNode;
  readonly #status: CollectedStatus;
  /** By the key of their orders. */
  readonly #open = new Map<string, OpenCleanup>();
  #count = 0;

  constructor(node: ThisNode, status: CollectedStatus) {
    this.#node = node;
    this.#status = status;
  }

  nextDeadline(): Instant | undefined {
    return this.#open.size === 0
      ? undefined
      : earliest([...this.#open.values()].map(({ until }) => until));
  }

  begin(
    activeDefinition: ActiveDefinition,
    resource: string | undefined,
    where: string | undefined,
    respond: Respond,
  ): void {
    const node = this.#node;
    const { by } = node;
    if (by === undefined) {
      respond(DC_CHANGED);
      return;
    }
    const isMeant = matcher(activeDefinition, resource, where);
    this.#forgetFaults(isMeant, where);
    this.#forgetRetries(by, (name, member) =>
      [...activeDefinition.expand(name)].some((id) => isMeant({ resource: id, node: member })),
    );
    const key = `cleanup-${++this.#count}`;
    const cleaned = findHistories(activeDefinition, this.#status, resource, where);
    const unconfirmed = new Map<string, number>();
    for (const { resource: name, node: member } of cleaned) {
      unconfirmed.set(member, (unconfirmed.get(member) ?? 0) + 1);
      const order = { kind: "forget", key, term: by.term, resource: name } as const;
      node.send(member, { t: "order", by, order });
    }
    const until = node.now + ANSWER_MS;
    this.#open.set(key, { by, cleaned, unconfirmed, until, respond, isRefused: false });
  }

  /** The timeline is replicated, so no later DC counts these faults either. */
  #forgetFaults(isMeant: ReturnType<typeof matcher>, where: string | undefined): void {
    const { incidents, events } = this.#node;
    const wall = this.#node.wall();
    const faults = recentFaults(incidents.timeline.last(TIMELINE_LOOK_BACK), wall).filter(isMeant);
    const resources = [...new Set(faults.flatMap(({ resource }) => resource ?? []))];
    if (resources.length === 0) return;
    incidents.byHand(
      { code: "CLEANED_UP", resources, ...(where !== undefined && { node: where }) },
      wall,
    );
    events.add("sharing", { kind: "hurry" });
  }

  /** Resets the back-off of retries, here and in the attributes from which a later DC would resume it. */
  #forgetRetries(by: Coordination, isMeant: (resource: string, node: string) => boolean): void {
    const node = this.#node;
    node.events.add("retries", { kind: "cleaned-up" });
    for (const { node: member, name, resource } of notedTries(this.#status, node.wall())) {
      if (!isMeant(resource, member)) continue;
      const order = { kind: "set-attribute", term: by.term, name, value: null } as const;
      node.send(member, { t: "order", by, order });
    }
  }

  answered(from: string, key: string, isDone: boolean): void {
    const open = this.#open.get(key);
    if (open === undefined) return;
    open.isRefused ||= !isDone;
    const left = (open.unconfirmed.get(from) ?? 0) - 1;
    if (left > 0) open.unconfirmed.set(from, left);
    else open.unconfirmed.delete(from);
  }

  reconcile(): void {
    for (const [key, open] of this.#open) {
      const reply = this.#replyTo(open);
      if (reply === undefined) continue;
      this.#open.delete(key);
      open.respond(reply);
    }
  }

  #replyTo({ by, cleaned, unconfirmed, until, isRefused }: OpenCleanup): ControlReply | undefined {
    const { by: role, now } = this.#node;
    if (isRefused || role?.term !== by.term || role.acting !== by.acting) return DC_CHANGED;
    const awaited = [...unconfirmed.keys()].filter((name) => this.#status.isMember(name));
    if (awaited.length === 0)
      return ok({ cleaned: cleaned.filter(({ node }) => !unconfirmed.has(node)) });
    if (now < until) return undefined;
    return fail(
      "TIMED_OUT",
      `${awaited.join(", ")} did not confirm the cleanup in time`,
      "try again",
    );
  }
}
