import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { requestId } from "../contracts/request-id.ts";
import type { ThisNode } from "../contracts/this-node.ts";

const ANSWER_MS: Millis = 3_000;

interface Challenge {
  readonly target: string;
  readonly incarnation: number | undefined;
  readonly done: (isAlive: boolean) => void;
  /** When to send it, and then when to give up. */
  dueAt: Instant;
  isSent: boolean;
}

/**
 * Proves by a round trip that a member is running. The view cannot prove that: it keeps a dead node
 * until the failure detector notices. Every release answers a forwarded request, if only to refuse it.
 * The ids are negative, to keep them apart from those of the request router.
 */
export class Liveness {
  readonly #node: ThisNode;
  readonly #open = new Map<number, Challenge>();
  #counter = 0;

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** Challenges the present incarnation of the target after a delay. Calls `done` once. */
  challenge(target: string, delayMs: Millis, done: Challenge["done"]): void {
    const incarnation = this.#node.members().get(target);
    this.#counter += 1;
    const id = -requestId(this.#node, this.#counter);
    const dueAt = this.#node.now + delayMs;
    this.#open.set(id, { target, incarnation, done, dueAt, isSent: false });
  }

  /** Handles the answer to a challenge; returns false for other answers. */
  answered(from: string, id: number): boolean {
    const challenge = this.#open.get(id);
    if (challenge?.target !== from) return false;
    this.#finish(id, this.#node.incarnations.get(from) === challenge.incarnation);
    return true;
  }

  isOpen(target: string): boolean {
    return [...this.#open.values()].some((each) => each.target === target);
  }

  nextDeadline(): Instant | undefined {
    return earliest([...this.#open.values()].map(({ dueAt }) => dueAt));
  }

  reconcile(): void {
    const node = this.#node;
    for (const [id, challenge] of this.#open) {
      const { target, incarnation, isSent } = challenge;
      const isGone = incarnation === undefined || node.members().get(target) !== incarnation;
      if (!isGone && node.now < challenge.dueAt) continue;
      if (isGone || isSent) this.#finish(id, false);
      else if (target === node.self) this.#finish(id, true);
      else {
        challenge.isSent = true;
        challenge.dueAt = node.now + ANSWER_MS;
        node.send(target, { t: "ask", id, request: { method: "fence-history" } });
      }
    }
  }

  #finish(id: number, isAlive: boolean): void {
    const challenge = this.#open.get(id);
    this.#open.delete(id);
    challenge?.done(isAlive);
  }
}
