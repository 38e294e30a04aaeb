import type { Instant, Millis } from "../../core/units.ts";
import type { LostNode, View } from "../../membership/view.ts";
import { lossBound } from "../../model/cluster/watchdog-times.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";

const NEVER: Instant = Number.NEGATIVE_INFINITY;

/**
 * When the grace of this node began: at its last contact with a quorum.
 *
 * Regaining quorum does not renew the grace, because the DC may not have noticed and may still be
 * counting. It is renewed when a DC has collected this node's status. A daemon starts without any.
 */
export class OwnGrace {
  #since: Instant | undefined = NEVER;
  /** The peers whose loss cost the quorum. */
  #missed: readonly LostNode[] = [];
  #pause = { from: NEVER, to: NEVER };

  /** Undefined while a DC counts this node as a member. */
  get since(): Instant | undefined {
    return this.#since;
  }

  /** Whether the quorum was last lost through goodbyes alone, which are not an interruption. */
  get havePeersLeft(): boolean {
    return this.#missed.length > 0 && this.#missed.every(({ reason }) => reason === "left");
  }

  /** This node did not run for `ms` until `at`. Of several pauses in a row, the longest counts. */
  paused(node: NodeFacts, at: Instant, ms: Millis): void {
    const { from, to } = this.#pause;
    const isRecent = this.#beforePause(node, at) < at;
    if (!isRecent || ms > to - from) this.#pause = { from: at - ms, to: at };
  }

  viewed(node: NodeFacts, { quorum, lost }: View): void {
    if (quorum.quorate || this.#since !== undefined) return;
    const heardAt = Math.min(node.now, ...lost.map(({ lastHeard }) => lastHeard));
    this.#missed = lost;
    this.#since = this.havePeersLeft ? NEVER : this.#beforePause(node, heardAt);
  }

  /** Returns how long contact was interrupted, unless peers have restarted or were dismissed instead. */
  renew(node: NodeFacts): Millis | undefined {
    const since = this.#since;
    if (since === undefined) return undefined;
    this.#since = undefined;
    const hasRestarted = this.#missed.some(
      ({ node: name, incarnation }) => node.incarnations.get(name) !== incarnation,
    );
    return hasRestarted || node.view?.quorum.reason !== "majority" ? undefined : node.now - since;
  }

  /** Frames that are read soon after a pause may be as old as the pause, and so prove no later contact. */
  #beforePause({ definition }: NodeFacts, at: Instant): Instant {
    const { from, to } = this.#pause;
    return at <= to + lossBound(definition.messaging.advertIntervalMs) ? Math.min(from, at) : at;
  }
}
