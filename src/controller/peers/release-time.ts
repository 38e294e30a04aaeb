import type { Instant, Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { noticeMs, planningMs, releaseDelayMs } from "../settings/release-delay.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { GUARDED_MS } from "./restart-grace.ts";

/** Who is left out is decided sooner than that, or never. */
const DECIDED_WITHIN_INTERVALS = 20;

/**
 * Without fencing nothing proves that a lost node has let go of what it runs; it can only be given
 * the time to.
 *
 * Theory of operation: both sides of a cut count the silence of the other from its last advertisement or a later frame.
 * Those lie up to an advertisement interval apart, so the side that must stop
 * may notice up to an interval later than the side that goes on, and in two cuts of three does.
 * 1. So the side that goes on plans nothing for one interval after it has lost a node that must let
 *    go, and for as long as that one waits for its quorum to come back (`lost-quorum.ts`). The election and the
 *    collecting of statuses, where they are needed, fall into that time.
 *    Where a tie-breaker chose this side it waits longer by what the other one gives it to answer.
 * 2. Two that do not hear each other may both be in a view with a third. Who is left out is decided
 *    after a grace time (`membership.ts`); until then the lost node may run what it does with every
 *    right. So its time begins when no member hears it any more, or it was left out. The same holds
 *    of one that a member hears again, or that only this node has never met.
 * 3. From there the one stops, and the other starts. But the side that goes on has planned beforehand, and the lost
 *    node has not: it gets the time for its plan too.
 * 4. That makes two at once the exception, for what stops as fast as it starts. It is no proof: a
 *    slow stop, a hung node or an agent that waits for its processor take longer. Fencing is one.
 * 5. Nobody waits where the lost node goes on anyway (`no-quorum-policy: freeze`, or `ignore` unless
 *    the tie-breaker refused it), where it runs nothing (a witness, one that left or was fenced), or
 *    where fencing decides.
 * 6. Where nothing that it may run does harm twice for a moment (addresses), only rules 2
 *    and 7 have anybody wait: the moment would not be one.
 * 7. A node that has just started knows nothing of those that it has never heard. One of them may have
 *    served until a moment ago, and restart its daemon alone: what it runs goes on for as long as its
 *    guardian waits, or until the new daemon has listened for the others. So from the first quorum on
 *    it is given that time. Not in a cluster that begins: nothing has run there yet.
 */
export class Takeovers {
  readonly #lost = new Map<string, LostOwner>();
  /** This node has been in a view with quorum. */
  hasMetQuorum = false;
  /** Before this incarnation of the node its cluster has decided something already. */
  readonly hasServed: boolean;

  constructor(hasServed = false) {
    this.hasServed = hasServed;
  }

  lost(node: string, now: Instant, noticesWithinMs: Millis): void {
    const until = now + noticesWithinMs;
    this.#lost.set(node, { ...JUST_LOST, at: now, until, noticesWithinMs });
  }

  /** Never heard in this incarnation: it may restart its daemon, and run on meanwhile. */
  unheard(node: string, now: Instant, restartsWithinMs: Millis): void {
    const until = now + restartsWithinMs;
    this.#lost.set(node, { ...JUST_LOST, at: now, until, mayRestart: true });
  }

  /** The tie-breaker chose this side: that node knows so much later, if it gets no answer. */
  refused(node: string, now: Instant, answersWithinMs: Millis): void {
    const known = this.#lost.get(node);
    if (known === undefined || known.isRefused) return;
    const until = Math.max(known.until, now) + answersWithinMs;
    this.#lost.set(node, { ...known, until, isRefused: true, isOver: false });
  }

  /**
   * Members still hear these, or hear them again; each notices so soon after the last of them has
   * lost it too. One that this node has never met, or whose time was over, may run what a
   * coordinator before this one has given it meanwhile: its time begins anew.
   */
  heard(nodes: readonly string[], now: Instant, noticesWithinMs: Millis): void {
    const decidedInMs = DECIDED_WITHIN_INTERVALS * noticesWithinMs;
    for (const name of nodes) {
      const known = this.#lost.get(name);
      if (known?.isHeard === true) continue;
      const at = known === undefined || known.isOver ? now : known.at;
      const isRefused = known?.isRefused ?? false;
      const until = at + decidedInMs;
      this.#lost.set(name, {
        ...JUST_LOST,
        at,
        until,
        isHeard: true,
        isRefused,
        noticesWithinMs: known?.noticesWithinMs ?? 0,
      });
    }
    for (const [name, known] of this.#lost) {
      if (!known.isHeard || nodes.includes(name)) continue;
      this.#lost.set(name, {
        ...known,
        isHeard: false,
        until: now + Math.max(noticesWithinMs, known.noticesWithinMs),
        isOver: false,
      });
    }
  }

  /** It is back, or is known to run nothing. */
  over(node: string): void {
    this.#lost.delete(node);
  }

  /** The nodes that may not have noticed yet, by name; `only` those refused, or those that need long. */
  awaited(now: Instant, only: { readonly refused: boolean; readonly long: boolean }): string[] {
    return [...this.#lost]
      .filter(([, lost]) => lost.until > now)
      .filter(([, lost]) => lost.isRefused || !only.refused)
      .filter(([, lost]) => lost.isHeard || lost.mayRestart || !only.long)
      .map(([name]) => name)
      .sort();
  }

  /** Notes whose time is over. The coordinator asks for a plan in the same step, if it still wants one. */
  expire(now: Instant): void {
    for (const [name, lost] of this.#lost) {
      if (!lost.isOver && lost.until <= now) this.#lost.set(name, { ...lost, isOver: true });
    }
  }

  nextDeadline(): Instant | undefined {
    let next: Instant | undefined;
    for (const { isOver, until } of this.#lost.values()) {
      if (!isOver && (next === undefined || until < next)) next = until;
    }
    return next;
  }
}

interface LostOwner {
  readonly at: Instant;
  readonly until: Instant;
  /** As it was when this node lost it. */
  readonly noticesWithinMs: Millis;
  /** A member still hears it, and so may be in a view with it. */
  readonly isHeard: boolean;
  readonly isRefused: boolean;
  readonly mayRestart: boolean;
  /** Its time was over in a step of this node. */
  readonly isOver: boolean;
}

const JUST_LOST = {
  noticesWithinMs: 0,
  isHeard: false,
  isRefused: false,
  mayRestart: false,
  isOver: false,
};

/** The view has changed: gives those who fell out of it, or were never in one, their time. */
export function noteTakeovers(node: NodeFacts, takeovers: Takeovers, view: View): void {
  const { now } = node;
  for (const name of view.members) takeovers.over(name);
  const { nodes } = node.definition;
  const noticesWithinMs = noticeMs(node.definition);
  const witnesses = nodes.filter(({ role }) => role === "witness").map(({ name }) => name);
  const plansWithinMs = planningMs(node.definition);
  for (const { node: name, reason } of view.lost) {
    if (reason === "left" || witnesses.includes(name)) takeovers.over(name);
    else takeovers.lost(name, now, noticesWithinMs + plansWithinMs);
  }
  const owners = view.elsewhere.filter((name) => !witnesses.includes(name));
  if (view.quorum.quorate && !takeovers.hasMetQuorum) {
    takeovers.hasMetQuorum = true;
    for (const name of unheardOwners(node, takeovers, view)) {
      takeovers.unheard(name, now, GUARDED_MS + noticesWithinMs);
    }
  }
  takeovers.heard(owners, now, noticesWithinMs);
}

/** Rule 7: who may run something from before this incarnation of the node. */
function unheardOwners(node: NodeFacts, takeovers: Takeovers, view: View): string[] {
  if (!takeovers.hasServed) return [];
  return node.definition.nodes
    .filter(({ name, role }) => role !== "witness" && !view.members.includes(name))
    .map(({ name }) => name);
}

/** Rule 1: whom this node gives time to let go: nothing is planned, nor started by a standing order, meanwhile. */
export function nodesStillReleasing(
  node: NodeFacts,
  takeovers: Takeovers,
  status: CollectedStatus,
): string[] {
  const { now } = node;
  if (!givesTime(node)) return [];
  const { harmlessTwice, noQuorumPolicy } = node.definition.choices;
  return takeovers
    .awaited(now, { refused: noQuorumPolicy === "ignore", long: harmlessTwice })
    .filter((name) => mayRun(status, name));
}

/** Rule 1, told beforehand: how long nothing would be planned if a node were lost now. */
export function releaseMs(node: NodeFacts): Millis {
  const { choices } = node.definition;
  const isAwaited = !choices.harmlessTwice && choices.noQuorumPolicy !== "ignore";
  return isAwaited && givesTime(node) ? releaseDelayMs(node.definition) : 0;
}

function mayRun(status: CollectedStatus, name: string): boolean {
  const departure = status.departure(name);
  return departure !== "left" && departure !== "fenced";
}

/** Rule 5, as far as it is a matter of the definition; and nobody starts what others ran without quorum. */
function givesTime(node: NodeFacts): boolean {
  const { fencingEnabled, noQuorumPolicy } = node.definition.choices;
  return isQuorate(node) && !fencingEnabled && noQuorumPolicy !== "freeze";
}
