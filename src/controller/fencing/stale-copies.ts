import { note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { SelfFence } from "../../fencing/self-fence.ts";
import { lossBound } from "../../model/cluster/watchdog-times.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { operationLimits } from "../../policy/operation-limits.ts";
import type { NodeMessage, NodeOrder, StaleRemedy } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { OrderWait } from "../holds/hold-rules.ts";
import { watchdogWait } from "../settings/fencer-settings.ts";
import { fencingTimeout } from "../settings/fencing-priority.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

type CountedOff = Extract<NodeMessage, { t: "counted-off" }>;

/** A pause is suspicious if it is longer than this and than the grace period. */
const PAUSE_MS: Millis = 2_000;
/** How long a node listens for a DC after a suspicious pause, at least. */
const LISTEN_MS: Millis = 10_000;
/** The messaging thread reports a pause within this time, unless only the main thread was late. */
const REPORT_MS: Millis = 500;
/** The answer to the DC must be sent before the machine is reset. */
const ANSWER_MS: Millis = 250;
const STOP_AGAIN_MS: Millis = 10_000;

/** A resource that the definition no longer has is treated as requiring fencing. */
export function requiresFencing({ choices, policy }: Definition, instance: string): boolean {
  return (
    choices.fencingEnabled &&
    operationLimits(policy).get(resourceIdOf(instance))?.needsFencing !== false
  );
}

/**
 * Deals with the resources that require fencing and still run here although this node was recorded as off
 * (`returned-nodes.ts` is the DC's side). A stop would write stale data, as an unmount does. They are therefore left
 * alone until the watchdog or a device cuts the power, and are stopped only if neither does.
 *
 * After a long pause, or after it has yielded to a forced takeover, the node may be recorded as off before a DC says
 * so. It then holds its operations back until a DC collects its status, or until it has listened for one in vain.
 */
export class StaleCopies {
  readonly #node: ThisNode;
  readonly #executor: OrderExecutor;
  readonly #selfFence: SelfFence;
  readonly #boot: string;
  #question: (CountedOff & { readonly from: string }) | undefined;
  #answer: string | undefined;
  #remedy: StaleRemedy | undefined;
  #listensUntil: Instant | undefined;
  #resumedAt: Instant = Number.NEGATIVE_INFINITY;
  #resetAt: Instant | undefined;
  /** When to stop the resources if this node still runs. */
  #stopAt: Instant | undefined;
  #activeAtLastStop = 0;
  /** Counts the times at which all waiting orders became obsolete. */
  #round = 0;
  #stopAll: (() => void) | undefined;

  constructor(node: ThisNode, executor: OrderExecutor, selfFence: SelfFence, boot: string) {
    this.#node = node;
    this.#executor = executor;
    this.#selfFence = selfFence;
    this.#boot = boot;
  }

  /** This node has learned that it was recorded as off during this boot, and may not join yet. */
  get isCountedOff(): boolean {
    return this.#question !== undefined;
  }

  /** How long the guardian must leave the resources alone if the daemon dies now; 0 for no extra time. */
  guardianHoldMs(definition: Definition): Millis {
    if (this.isCountedOff) return this.#remedy === "stop" ? 0 : patienceMs(definition);
    return this.#listensUntil === undefined ? 0 : listenMs(definition);
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.#listensUntil, this.#resetAt, this.#stopAt]);
  }

  /** This node, or at least its main thread, did not run for `ms`. */
  paused(ms: Millis, what: "node" | "main thread"): void {
    const { definition, now } = this.#node;
    if (ms < PAUSE_MS || ms < this.#node.graceMs || !definition.choices.fencingEnabled) return;
    if (what === "node") this.#resumedAt = now;
    const until = now + (what === "node" || ms >= LISTEN_MS ? listenMs(definition) : REPORT_MS);
    this.#listensUntil = Math.max(this.#listensUntil ?? until, until);
  }

  /** The other side has taken over, because an operator confirmed that this node was off. */
  yielded(): void {
    const { definition, now } = this.#node;
    if (definition.choices.fencingEnabled) this.#listensUntil = now + listenMs(definition);
  }

  /** Whether that peer has been silent since a long pause of this node, and so may have recorded it as off. */
  mayBeCountedOffBy(peer: string): boolean {
    const node = this.#node;
    const detectionMs = PAUSE_MS + lossBound(node.definition.messaging.advertIntervalMs);
    return (node.silenceOf(peer)?.since ?? node.now) <= this.#resumedAt + detectionMs;
  }

  /** A DC plans nothing for a node that is recorded as off, so its orders are safe. Earlier ones are obsolete. */
  collectedByDc(): void {
    this.#listensUntil = undefined;
    this.#round += 1;
  }

  /** The hold `PAUSED`. */
  orderWait(order: NodeOrder): OrderWait | undefined {
    const { definition, self } = this.#node;
    if (!this.#isHolding || order.kind !== "execute") return undefined;
    const { operation, resource } = order.request;
    if (operation === "monitor" || !requiresFencing(definition, resource)) return undefined;
    const round = this.#round;
    return { nodes: [self], isObsolete: () => round !== this.#round };
  }

  /** Returns true if the stop of all resources that the node begins by itself must wait. `retry` is then called later. */
  holdsStopAll(retry: () => void): boolean {
    const isHeld = this.#isHolding && this.#remedy !== "stop";
    if (isHeld) this.#stopAll = retry;
    return isHeld;
  }

  get #isHolding(): boolean {
    return this.isCountedOff || this.#listensUntil !== undefined;
  }

  asked(from: string, question: CountedOff): void {
    const { id, incarnation } = question;
    if (
      !this.isCountedOff &&
      incarnation !== this.#node.incarnation &&
      question.boot !== this.#boot
    ) {
      this.#node.send(from, { t: "still-active", id, resources: [] });
      return;
    }
    const hasSurvivedAgain = this.#question !== undefined && this.#question.id !== id;
    this.#question = { ...question, from, mustStop: question.mustStop || hasSurvivedAgain };
    this.#answer = undefined;
  }

  reconcile(): void {
    const node = this.#node;
    if (isDue(node, this.#listensUntil)) this.#listensUntil = undefined;
    if (isDue(node, this.#resetAt)) {
      this.#resetAt = undefined;
      node.out.push({ kind: "watchdog", order: { kind: "reset" } });
    }
    this.#resolve();
    if (this.#isHolding && this.#remedy !== "stop") return;
    this.#stopAll?.();
    this.#stopAll = undefined;
  }

  #resolve(): void {
    const node = this.#node;
    const executor = this.#executor;
    if (this.#question === undefined) return;
    const { from, id, mustStop, ageMs = 0 } = this.#question;
    const active = executor.activeResources();
    const resources = active.filter((each) => requiresFencing(node.definition, each));
    if (resources.length === 0) {
      const stopped = stoppedWithin(node, executor, ageMs);
      node.send(from, { t: "still-active", id, resources, stopped });
      this.#question = this.#remedy = this.#stopAt = undefined;
      this.#round += 1;
      return;
    }
    if (this.#remedy === undefined && isStartingUp(node, executor, this.#selfFence, resources))
      return;
    const isArmed = (this.#selfFence.promisedMs ?? 0) > 0;
    const isOver = this.#remedy === "stop" || isDue(node, this.#stopAt) || (mustStop && !isArmed);
    const remedy = isOver ? "stop" : isArmed ? "watchdog" : "device";
    if (remedy !== this.#remedy) this.#begin(remedy, resources);
    if (isOver && (isDue(node, this.#stopAt) || active.length !== this.#activeAtLastStop)) {
      this.#stopAt = node.now + STOP_AGAIN_MS;
      this.#activeAtLastStop = active.length;
      node.events.add("lrm", { kind: "release", resources, isOrdered: true });
    }
    if (this.#answer !== remedy) node.send(from, { t: "still-active", id, resources, remedy });
    this.#answer = remedy;
  }

  #begin(remedy: StaleRemedy, resources: readonly string[]): void {
    const node = this.#node;
    this.#remedy = remedy;
    this.#stopAt = node.now + (remedy === "stop" ? 0 : patienceMs(node.definition));
    const reason = `it was recorded as off, but still runs ${resources.join(", ")}`;
    node.out.push(note("error", "counted-off", `${ACTIONS[remedy]}: ${reason}`, { resources }));
    if (remedy !== "watchdog") return;
    node.events.add("selfFence", { kind: "condemned", reason });
    this.#resetAt = node.now + ANSWER_MS;
  }
}

const ACTIONS: Readonly<Record<StaleRemedy, string>> = {
  watchdog: "this node resets itself",
  device: "this node waits to be fenced again",
  stop: "nothing has cut this node's power, so it stops its resources before it joins",
};

/** A new daemon first probes the resources of its predecessor, and arms the watchdog. */
function isStartingUp(
  node: ThisNode,
  executor: OrderExecutor,
  selfFence: SelfFence,
  resources: readonly string[],
): boolean {
  if (watchdogWait(node.definition) > 0 && selfFence.device === undefined) return true;
  const isAnyKnown = executor.status().history.some(({ resource }) => resources.includes(resource));
  return !isAnyKnown && executor.nextDeadline() !== undefined;
}

/** The resources that require fencing and whose stop ended here within that time. */
function stoppedWithin(node: ThisNode, executor: OrderExecutor, ms: Millis): string[] {
  const since = node.wall() - ms;
  return executor
    .status()
    .history.filter(({ operations }) =>
      operations.some(
        ({ operation, lastRcChange = 0 }) => operation === "stop" && lastRcChange * 1_000 > since,
      ),
    )
    .map(({ resource }) => resource)
    .filter((resource) => requiresFencing(node.definition, resource));
}

function isDue({ now }: ThisNode, at: Instant | undefined): boolean {
  return at !== undefined && now >= at;
}

/** Long enough for the watchdog to reset a node that finds no quorum. */
export function listenMs(definition: Definition): Millis {
  return Math.max(LISTEN_MS, watchdogWait(definition));
}

function patienceMs(definition: Definition): Millis {
  return 2 * fencingTimeout(definition) + watchdogWait(definition);
}
