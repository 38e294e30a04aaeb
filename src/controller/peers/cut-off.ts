import { note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import { CUT_OFF_MAX_MS } from "../../model/definition/drill-result.ts";
import type { NodeOrder } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** The number of order keys kept, so that a late duplicate does not isolate the node again. */
const REMEMBERED = 100;

/**
 * Isolates this node for a drill or an expulsion, as if its cable were pulled.
 *
 * 1. The messaging layer drops all traffic and ends the isolation itself, so a drill ends even if
 *    its command has died.
 * 2. This node cannot reach the tie-breaker.
 * 3. This node knows that its peers continue, so it releases its resources even under `ignore` or
 *    `freeze`.
 */
export class CutOff {
  readonly #node: ThisNode;
  readonly #known = new Set<string>();
  #until: Instant | undefined;
  #isExpelled = false;

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** The end of the isolation, if there is one. */
  get until(): Instant | undefined {
    return this.#until;
  }

  get isExpelled(): boolean {
    return this.#isExpelled;
  }

  begin({ key, forMs, isExpelled }: Extract<NodeOrder, { kind: "cut-off" }>): void {
    const node = this.#node;
    if (this.#known.has(key)) return;
    this.#known.add(key);
    for (const oldest of this.#known) {
      if (this.#known.size <= REMEMBERED) break;
      this.#known.delete(oldest);
    }
    // An expulsion must outlast the grace period, however long that is.
    const lasting = Math.max(0, isExpelled ? forMs : Math.min(forMs, CUT_OFF_MAX_MS));
    this.#until = node.now + lasting;
    this.#isExpelled = isExpelled === true;
    const why = isExpelled ? "because this node keeps falling silent" : "for a drill";
    node.out.push({ kind: "cut-off", forMs: lasting });
    const message = `cut off from the other nodes for ${Math.round(lasting / 1_000)} s, ${why}`;
    node.out.push(note("warn", "cut-off", message, { forMs: lasting }));
  }

  tick(): void {
    if (this.#until === undefined || this.#node.now < this.#until) return;
    this.#until = undefined;
    const reason = this.#isExpelled ? "the expulsion is over" : "the drill is over";
    this.#node.events.add("coordinator", { kind: "replan", reason });
  }

  nextDeadline(): Instant | undefined {
    return this.#until;
  }
}
