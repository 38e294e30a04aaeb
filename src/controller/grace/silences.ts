import type { Instant } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Silence } from "../contracts/this-node.ts";
import { peerGraceMs } from "./grace-agreement.ts";

/**
 * The peers that are not in the view.
 *
 * A peer's own grace begins when it loses quorum, which can be later than it leaves this view. So the
 * count starts again when this side gains quorum, and when the last member ceases to hear the peer.
 * Only a DC can renew a peer's grace. A DC therefore keeps counting if a member hears the peer again.
 */
export class Silences {
  readonly #peers = new Map<string, Silence>();

  get(name: string): Silence | undefined {
    return this.#peers.get(name);
  }

  all(): Silence[] {
    return [...this.#peers.values()];
  }

  viewed(node: NodeFacts, before: View | undefined, view: View): void {
    const { now } = node;
    const { quorate } = view.quorum;
    const gainsQuorum = quorate && before?.quorum.quorate !== true;
    const defined = node.definition.nodes.map(({ name }) => name);
    for (const { node: name, incarnation } of view.lost) this.#begin(now, name, incarnation);
    for (const name of quorate ? defined : []) {
      if (!this.#peers.has(name)) this.#begin(now, name, undefined);
    }
    for (const [name, silence] of this.#peers) {
      if (view.members.includes(name) || !defined.includes(name)) this.#peers.delete(name);
      const isHeard = view.elsewhere.includes(name) && (silence.mayBeQuorate || !isDc(node));
      if (gainsQuorum || (quorate && isHeard !== silence.mayBeQuorate)) silence.countsFrom = now;
      silence.mayBeQuorate = isHeard || !quorate;
    }
  }

  #begin(now: Instant, name: string, incarnation: number | undefined): void {
    const flags = { mayBeQuorate: true, isOff: false, isReported: false };
    this.#peers.set(name, { name, incarnation, since: now, countsFrom: now, ...flags });
  }
}

/** When a silent peer is lost. Without a grace period, that is in the distant past. */
export function lostAt(node: NodeFacts, silence: Silence | undefined): Instant {
  const graceMs = silence === undefined ? 0 : peerGraceMs(node, silence.name);
  return graceMs === 0 ? Number.NEGATIVE_INFINITY : silence!.countsFrom + graceMs;
}

/** Whether a peer must not be fenced yet. */
export function isSpared(node: NodeFacts, silence: Silence | undefined): boolean {
  return silence?.isOff === false && node.now < lostAt(node, silence);
}
