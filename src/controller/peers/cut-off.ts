import { note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import { CUT_OFF_MAX_MS } from "../../model/definition/drill-result.ts";
import type { NodeOrder } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Orders that are remembered: one that comes again, late, must not cut the node off once more. */
const REMEMBERED = 100;

/**
 * A drill or an expulsion: this node is cut off from the others, as by a cable that is pulled.
 *
 * 1. The messaging layer hears nobody and sends nothing for the time, and sees to its end by itself. So a
 *    drill whose command died ends too.
 * 2. The tie-breaker is on the side of the others: this node does not reach it.
 * 3. The others go on, and this node knows it. So it lets go of what it runs, also where it would otherwise
 *    go on without quorum (`ignore`, `freeze`).
 */
export class CutOff {
  #until: Instant | undefined;
  isExpelled = false;
  readonly #known = new Set<string>();

  /** Until when; undefined: it is not cut off. */
  get until(): Instant | undefined {
    return this.#until;
  }

  /** False: this order was carried out before. */
  begin(key: string, until: Instant): boolean {
    if (this.#known.has(key)) return false;
    this.#known.add(key);
    for (const oldest of this.#known) {
      if (this.#known.size <= REMEMBERED) break;
      this.#known.delete(oldest);
    }
    this.#until = until;
    return true;
  }

  /** True: it is over since this moment. */
  expire(now: Instant): boolean {
    if (this.#until === undefined || now < this.#until) return false;
    this.#until = undefined;
    return true;
  }
}

export function beginCutOff(
  node: ThisNode,
  cutOff: CutOff,
  { key, forMs, isExpelled }: Extract<NodeOrder, { kind: "cut-off" }>,
): void {
  const lasting = Math.min(Math.max(0, forMs), CUT_OFF_MAX_MS);
  if (!cutOff.begin(key, node.now + lasting)) return;
  cutOff.isExpelled = isExpelled === true;
  const why = isExpelled ? "because this node keeps falling silent" : "for a drill";
  node.out.push({ kind: "cut-off", forMs: lasting });
  const message = `cut off from the other nodes for ${Math.round(lasting / 1_000)} s, ${why}`;
  node.out.push(note("warn", "cut-off", message, { forMs: lasting }));
}

export function endCutOff(node: ThisNode, cutOff: CutOff): void {
  if (!cutOff.expire(node.now)) return;
  node.events.add("coordinator", {
    kind: "replan",
    reason: cutOff.isExpelled ? "the expulsion is over" : "the drill is over",
  });
}
