import { isIdleWitness } from "../../cib/draining-witnesses.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { noticeMs, planningMs, releaseDelayMs } from "../settings/release-delay.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { GUARDED_MS } from "./restart-grace.ts";

/** The membership decides which node to exclude within this time, or not at all. */
const DECIDED_WITHIN_INTERVALS = 20;

/**
 * Gives a lost node time to release its resources. Without fencing, nothing proves that it has.
 *
 * Each side of a split counts the other's silence from its last frame. These frames are up to one
 * advertisement interval apart, so the side that must stop may notice up to one interval later than
 * the surviving side. It is the later one in two splits out of three.
 *
 * 1. After a loss, the surviving side plans nothing for one interval, plus the time that the lost
 *    node waits for quorum (`lost-quorum.ts`). The election and the collection of statuses overlap
 *    with this wait. If a tie-breaker chose this side, the other side's timeout for its answer is
 *    added.
 * 2. Two nodes that cannot hear each other may both share a view with a third. Until the membership
 *    excludes one (`membership.ts`), the lost node is entitled to its resources. Its time therefore
 *    begins when it is excluded or no member hears it. The same applies to a node that a member
 *    hears again, or that only this node has never met.
 * 3. The surviving side has planned in advance and the lost node has not, so planning time is
 *    added.
 * 4. An overlap is then rare for resources that stop as fast as they start. A slow stop, a hung
 *    node or a starved agent can still cause one; only fencing rules it out.
 * 5. There is no wait if the lost node runs nothing (a witness, or a node that left or was fenced),
 *    or if fencing is enabled. If it keeps its resources anyway (`no-quorum-policy: freeze`, or
 *    `ignore` unless the tie-breaker refused it), the wait lasts only while a member hears it.
 * 6. If a brief overlap is harmless (addresses), only rules 2 and 7 cause a wait, because there the
 *    overlap would not be brief.
 * 7. A newly started node knows nothing about peers that it has never heard. One may be restarting
 *    its daemon, and its resources keep running while its guardian waits or the new daemon listens.
 *    It is given that time, counted from the first quorum. A new cluster skips this wait.
 */
export class ReleaseWaits {
  readonly #clock: { readonly now: Instant };
  readonly #lost = new Map<string, LostOwner>();
  /** This node has been in a view with quorum. */
  hasMetQuorum = false;
  /** The cluster committed something before this incarnation of the node. */
  readonly hasServed: boolean;

  constructor(clock: { readonly now: Instant }, hasServed = false) {
    this.#clock = clock;
    this.hasServed = hasServed;
  }

  lost(node: string, now: Instant, noticesWithinMs: Millis): void {
    const until = now + noticesWithinMs;
    this.#lost.set(node, { ...JUST_LOST, at: now, until, noticesWithinMs });
  }

  /** Rule 7: waits for a node that was never heard and may be restarting its daemon. */
  unheard(node: string, now: Instant, restartsWithinMs: Millis): void {
    const until = now + restartsWithinMs;
    this.#lost.set(node, { ...JUST_LOST, at: now, until, mayRestart: true });
  }

  /** Extends the wait by the time that the losing side waits for the tie-breaker's answer. */
  refused(node: string, now: Instant, answersWithinMs: Millis): void {
    const known = this.#lost.get(node);
    if (known === undefined || known.isRefused) return;
    const until = Math.max(known.until, now) + answersWithinMs;
    this.#lost.set(node, { ...known, until, isRefused: true, isOver: false });
  }

  /**
   * Rule 2: sets the nodes that some member still hears. Each notices its isolation
   * `noticesWithinMs` after the last member loses it. The wait restarts for an unknown or expired
   * node, because an earlier coordinator may have given it resources.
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

  /** Ends the wait for a node that is back or is known to run nothing. */
  over(node: string): void {
    this.#lost.delete(node);
  }

  /**
   * The nodes still awaited, sorted. Those that a member hears always are. `only` restricts the others to
   * refused nodes, to the long wait of rule 7, or to none.
   */
  awaited(
    now: Instant,
    only: Readonly<Partial<Record<"refused" | "long" | "heard", boolean>>>,
  ): string[] {
    const isSelected = ({ isRefused, mayRestart }: LostOwner): boolean =>
      !only.heard && (isRefused || !only.refused) && (mayRestart || !only.long);
    return [...this.#lost]
      .filter(([, lost]) => lost.until > now && (lost.isHeard || isSelected(lost)))
      .map(([name]) => name)
      .sort();
  }

  /** Marks expired waits. The coordinator plans in the same step if it needs to. */
  tick(): void {
    const { now } = this.#clock;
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
  /** The value at the time of the loss. */
  readonly noticesWithinMs: Millis;
  /** A member still hears it, and so may be in a view with it. */
  readonly isHeard: boolean;
  readonly isRefused: boolean;
  readonly mayRestart: boolean;
  /** A step of this node has seen the wait expire. */
  readonly isOver: boolean;
}

const JUST_LOST = {
  noticesWithinMs: 0,
  isHeard: false,
  isRefused: false,
  mayRestart: false,
  isOver: false,
};

/** Starts the waits for the nodes that a new view has lost or that were never members. */
export function beginReleaseWaits(node: NodeFacts, releaseWaits: ReleaseWaits, view: View): void {
  const { now } = node;
  for (const name of view.members) releaseWaits.over(name);
  const { nodes } = node.definition;
  const noticesWithinMs = noticeMs(node.definition);
  const witnesses = nodes
    .map(({ name }) => name)
    .filter((name) => isIdleWitness(node.cib, node.definition, name));
  const plansWithinMs = planningMs(node.definition);
  for (const { node: name, reason } of view.lost) {
    if (reason === "left" || witnesses.includes(name)) releaseWaits.over(name);
    else releaseWaits.lost(name, now, noticesWithinMs + plansWithinMs);
  }
  const owners = view.elsewhere.filter((name) => !witnesses.includes(name));
  if (view.quorum.quorate && !releaseWaits.hasMetQuorum) {
    releaseWaits.hasMetQuorum = true;
    for (const name of unheardOwners(node, releaseWaits, view)) {
      releaseWaits.unheard(name, now, GUARDED_MS + noticesWithinMs);
    }
  }
  releaseWaits.heard(owners, now, noticesWithinMs);
}

/** Rule 7: the nodes that may have been running resources since before this daemon started. */
function unheardOwners(node: NodeFacts, releaseWaits: ReleaseWaits, view: View): string[] {
  if (!releaseWaits.hasServed) return [];
  return node.definition.nodes
    .filter(
      ({ name }) => !isIdleWitness(node.cib, node.definition, name) && !view.members.includes(name),
    )
    .map(({ name }) => name);
}

/** Rule 1: the nodes whose wait is running. Planning is suspended meanwhile. */
export function nodesStillReleasing(
  node: NodeFacts,
  releaseWaits: ReleaseWaits,
  status: CollectedStatus,
): string[] {
  const { now } = node;
  if (!givesTime(node)) return [];
  const { harmlessTwice, noQuorumPolicy } = node.definition.choices;
  const only = { refused: noQuorumPolicy === "ignore", long: harmlessTwice };
  return releaseWaits
    .awaited(now, { ...only, heard: noQuorumPolicy === "freeze" })
    .filter((name) => mayRun(status, name));
}

/** Predicts the wait of rule 1 if a node were lost now. */
export function releaseMs(node: NodeFacts): Millis {
  const { choices } = node.definition;
  const isAwaited =
    !choices.harmlessTwice && !["ignore", "freeze"].includes(choices.noQuorumPolicy);
  return isAwaited && givesTime(node) ? releaseDelayMs(node.definition) : 0;
}

function mayRun(status: CollectedStatus, name: string): boolean {
  const departure = status.departure(name);
  return departure !== "left" && departure !== "fenced";
}

/** The wait applies only to a side with quorum, and only without fencing. */
function givesTime(node: NodeFacts): boolean {
  return isQuorate(node) && !node.definition.choices.fencingEnabled;
}
