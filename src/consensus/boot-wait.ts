import type { DismissReason, RaftOptions } from "./raft-types.ts";
import { findVoter, isQuorum, type VoterSet, votersOf } from "./voters.ts";

/** The part of `RaftCore` that the wait uses. */
interface Replica {
  readonly self: string;
  readonly rules: RaftOptions["rules"];
  readonly voters: VoterSet;
  readonly dismissed: ReadonlyMap<string, DismissReason>;
  readonly isCurrent: boolean;
}

/**
 * Keeps a machine that has booted from trusting a reduced voter set.
 *
 * The log may say that only this node votes. But while the machine was off, an operator may have
 * truthfully confirmed that to its peer, which then took over. So while any node is excused, this
 * node does not stand after a boot until one of these holds:
 *
 * 1. The other nodes have answered without a newer or conflicting epoch. Unless there is only one
 *    voter, the answers of a majority suffice.
 * 2. Those that have not answered were fenced or confirmed off. That is a takeover (`takeover.ts`).
 * 3. The tie-breaker records only members of this side.
 * 4. This node follows a leader.
 */
export class BootWait {
  /** Living peers that have answered as in rule 1. */
  readonly answered = new Set<string>();
  /** A peer or the tie-breaker has shown that another node took over. */
  isOverruled = false;
  readonly #core: Replica;
  #isOver: boolean;

  constructor(core: Replica, hasBooted: boolean) {
    this.#core = core;
    this.#isOver = !hasBooted;
  }

  end(): void {
    this.#isOver = true;
  }

  /** The nodes that may have taken over. */
  unheard(): string[] {
    const { rules, voters, isCurrent } = this.#core;
    if (this.#isOver || isCurrent || rules.afterBoot === "continue") return [];
    // With an odd total weight, no side has exactly half, so none can be forced.
    if (rules.quorum.autoTieBreaker) return [];
    const defined = rules.nodes.filter(({ votes }) => votes > 0).map(({ name }) => name);
    const counting = defined.filter((name) => (findVoter(voters, name)?.weight ?? 0) > 0);
    if (counting.length === defined.length) return [];
    const known = new Set([this.#core.self, ...this.answered]);
    const counted = counting.length > 1 ? known : new Set(counting);
    if (isQuorum(votersOf(rules), counted, new Set())) return [];
    return defined.filter((name) => !known.has(name)).sort();
  }

  /** The unheard nodes that may be running. */
  awaited(): string[] {
    return this.unheard().filter((name) => {
      const why = this.#core.dismissed.get(name);
      return why !== "operator" && why !== "fenced";
    });
  }
}
