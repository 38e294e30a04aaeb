import type { Instant, Millis } from "../../core/units.ts";
import { isActing, isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { isSpared } from "../grace/silences.ts";
import { priorityDelay } from "../settings/fencing-priority.ts";
import { committedTurn, pairOf } from "./fencing-order.ts";
import { type FencingTurns, peersFirstTurnMs } from "./fencing-turns.ts";

const POLL_MS: Millis = 100;

/** A peer waits this long for a daemon that has announced its restart. */
const RESTART_MS: Millis = 10_000;

interface Command {
  readonly target: string;
  readonly run: () => void;
  /** Called instead of `run` if the split ends first. */
  readonly interrupt: () => void;
}

/**
 * Delays `fence off` and `fence reboot` in a split of two nodes until this node's turn (`fencing-turns.ts`), because
 * the peer may be fencing this node. The node that is committed to go first need not wait for the grace period.
 * A daemon that started during the split cannot know the turns, and waits until the first one of its peer is over.
 * So does a side that cannot win quorum by fencing, because the other side may have quorum, and then takes no turns.
 */
export class ManualTurns {
  readonly #node: ThisNode;
  readonly #turns: FencingTurns;
  readonly #waiting = new Set<Command>();
  #polledAt: Instant = 0;
  #startedAt: Instant | undefined;

  constructor(node: ThisNode, turns: FencingTurns) {
    this.#node = node;
    this.#turns = turns;
  }

  nextDeadline(): Instant | undefined {
    return this.#waiting.size === 0 ? undefined : this.#polledAt + POLL_MS;
  }

  /** How long a command may be held before its own time limit begins. */
  longestWaitMs(): Millis {
    const node = this.#node;
    const targets = node.definition.nodes.filter(({ name }) => !node.members().has(name));
    const waits = targets.map(
      ({ name }) => RESTART_MS + node.graceMs + peersFirstTurnMs(node, name),
    );
    return Math.ceil(Math.max(0, ...waits));
  }

  submit(command: Command): void {
    this.#polledAt = this.#node.now;
    if (this.#isPeersTurn(command.target)) this.#waiting.add(command);
    else command.run();
  }

  reconcile(): void {
    const node = this.#node;
    this.#startedAt ??= node.now;
    this.#polledAt = node.now;
    for (const command of this.#waiting) {
      if (this.#isPeersTurn(command.target)) continue;
      this.#waiting.delete(command);
      if (isInSplit(node, command.target)) command.run();
      else command.interrupt();
    }
  }

  #isPeersTurn(target: string): boolean {
    const node = this.#node;
    if (!isInSplit(node, target) || priorityDelay(node.definition) === 0) return false;
    if (this.#turns.next(target) > node.now) return true;
    const waitMs = node.graceMs + peersFirstTurnMs(node, target);
    if (isUnheard(node, target))
      return node.now < (this.#startedAt ?? node.now) + RESTART_MS + waitMs;
    const silence = node.silenceOf(target);
    if (!needsDismissal(node, target))
      return silence?.isOff === false && node.now < silence.since + waitMs;
    return isSpared(node, silence) && committedTurn(node)?.position !== 0;
  }
}

function isInSplit(node: ThisNode, target: string): boolean {
  if (!isActing(node) || target === node.self) return false;
  if (needsDismissal(node, target)) return true;
  if (isUnheard(node, target) && pairOf(node)?.includes(target)) return true;
  const { choices, fencing } = node.definition;
  const mayBeFenced = choices.fencingEnabled && fencing.devices.length > 0 && !isQuorate(node);
  return mayBeFenced && !node.members().has(target);
}

function needsDismissal({ view }: ThisNode, target: string): boolean {
  return view?.quorum.needsDismissal.includes(target) === true;
}

function isUnheard({ incarnations }: ThisNode, target: string): boolean {
  return !incarnations.has(target);
}
