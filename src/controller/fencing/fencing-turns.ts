import type { Instant, Millis } from "../../core/units.ts";
import { isActing, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { priorityDelay, type Turn } from "../settings/fencing-priority.ts";
import { deviceDelay } from "./fencing-order.ts";
import { offTime } from "./off-times.ts";

/** The part of a turn in which a node may give orders. */
const WINDOW_MS = { measured: 1_500, assumed: 4_500 } as const;

/** The nodes notice a split up to this time and one advertisement interval apart. */
const SKEW_MS: Millis = 400;

interface TurnLength {
  readonly lengthMs: Millis;
  readonly windowMs: Millis;
}

interface Schedule {
  readonly firstAt: Instant;
  readonly periodMs: Millis;
  readonly windowMs: Millis;
}

/** The nodes of each side. By default, they are this node and the target. */
export interface Sides {
  readonly own: readonly string[];
  readonly other: readonly string[];
}

/**
 * Makes the two sides of an even split take turns, so that they do not power each other off.
 *
 * A turn is a short window for orders, followed by the time that the target's devices need. The first turn is the
 * head start. Turns then alternate, because a retry or a later level could otherwise coincide with the other
 * side's attempt. Both sides count from the end of the grace period, with the same committed times.
 */
export class FencingTurns {
  readonly #node: ThisNode;
  /** By target. Undefined for a target that is known to be off, and so takes no turns. */
  readonly #schedules = new Map<string, Schedule | undefined>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** The delay of an attempt that must wait at least `leastMs`. The fencer adds the device's own delay. */
  delay(target: string, turn: Turn, leastMs: Millis, sides?: Sides): Millis {
    const node = this.#node;
    if (priorityDelay(node.definition) === 0) return leastMs;
    const from = node.now + leastMs;
    if (!this.#schedules.has(target)) {
      const both = sides ?? { own: [node.self], other: [target] };
      this.#schedules.set(target, scheduleOf(node, target, { turn, from, sides: both }));
    }
    const schedule = this.#schedules.get(target);
    if (schedule === undefined) return leastMs;
    return Math.max(
      leastMs,
      nextStart(schedule, from) - node.now - deviceDelay(node.definition, target).min,
    );
  }

  /** The present time within this node's window, and otherwise the start of the next one. */
  next(target: string): Instant {
    const { now } = this.#node;
    const schedule = this.#schedules.get(target);
    return schedule === undefined
      ? now
      : Math.max(now, nextStart(schedule, now - schedule.windowMs));
  }

  /** Ends the turns when the split is over, or the target is proven to be off. */
  reconcile(): void {
    const node = this.#node;
    for (const [target, schedule] of this.#schedules) {
      if (!isActing(node) || node.members().has(target)) this.#schedules.delete(target);
      else if (schedule !== undefined && node.silenceOf(target)?.isOff) {
        this.#schedules.set(target, undefined);
        node.events.add("fencer", { kind: "skip-delay", target });
      }
    }
  }

  /** Whether the other side still has its head start. */
  isYielding(target: string): boolean {
    const { now } = this.#node;
    return now < (this.#schedules.get(target)?.firstAt ?? now);
  }
}

/** The time after the grace period by which the peer's first turn is over, whatever its position. */
export function peersFirstTurnMs(node: NodeFacts, peer: string): Millis {
  return turnAgainst(node, peer, true).lengthMs + 2 * turnAgainst(node, node.self, true).lengthMs;
}

function nextStart({ firstAt, periodMs }: Schedule, from: Instant): Instant {
  return firstAt + Math.max(0, Math.ceil((from - firstAt) / periodMs)) * periodMs;
}

function scheduleOf(
  node: ThisNode,
  target: string,
  { turn, from, sides }: { readonly turn: Turn; readonly from: Instant; readonly sides: Sides },
): Schedule | undefined {
  if (node.silenceOf(target)?.isOff) return undefined;
  const { position, isTie } = turn;
  const own = longestTurn(node, sides.other, isTie);
  const other = longestTurn(node, sides.own, isTie);
  const waits = [
    0,
    other.lengthMs,
    own.lengthMs + longestTurn(node, sides.own, true).lengthMs,
  ] as const;
  return {
    firstAt: from + waits[position],
    periodMs: own.lengthMs + other.lengthMs,
    windowMs: own.windowMs,
  };
}

function longestTurn(node: NodeFacts, targets: readonly string[], isTie: boolean): TurnLength {
  return targets
    .map((target) => turnAgainst(node, target, isTie))
    .reduce((longest, each) => (each.lengthMs > longest.lengthMs ? each : longest));
}

/** priority-fencing-delay sets the length. It can only lengthen it in a tie, or if a device was too slow for it. */
function turnAgainst(node: NodeFacts, target: string, isTie: boolean): TurnLength {
  const { definition } = node;
  const { measuredMs, allowedMs, isMeasured } = offTime(node, target);
  const skewMs = SKEW_MS + definition.messaging.advertIntervalMs;
  const defaultMs = (isMeasured ? WINDOW_MS.measured : WINDOW_MS.assumed) + allowedMs + skewMs;
  const setMs = priorityDelay(definition) ?? defaultMs;
  const isTooShort = measuredMs > 0 && setMs < measuredMs + skewMs;
  const lengthMs = isTie || isTooShort ? Math.max(setMs, defaultMs) : setMs;
  const windowMs = Math.max(
    lengthMs - allowedMs - skewMs,
    Math.min(WINDOW_MS.measured, lengthMs / 2),
  );
  const { max } = deviceDelay(definition, target);
  return { lengthMs: lengthMs + max, windowMs: windowMs + max };
}
