import type { QuorumSettings } from "../model/definition/definition.ts";
import { tieBreakerOf } from "../model/definition/tie-breaker.ts";
import type { QuorumFacts } from "../model/text/quorum-words.ts";

/**
 * Vote arithmetic with the options of votequorum(5), as a pure function.
 *
 * Differences from votequorum, all because the DC is elected by Raft and both must agree:
 *  - `two-node` does not make one node quorate by itself: the survivor is, once its peer is
 *    confirmed fenced or has left cleanly (`needsDismissal` says whom to fence);
 *  - `last-man-standing` is done by the leader, which commits the smaller voter set: here it arrives
 *    as `excused` nodes, whose votes do not count;
 *  - `expected-votes` below the sum of the votes is raised to the sum.
 */
export type TieBreakVerdict = "granted" | "refused" | "unknown";

export interface QuorumQuestion {
  readonly settings: QuorumSettings;
  readonly nodes: readonly { readonly name: string; readonly votes: number }[];
  /** Nodes of this partition, this one included. */
  readonly members: ReadonlySet<string>;
  /** `wait-for-all`: all were seen at once since the start, or a quorate partition took us in. */
  readonly seenAll: boolean;
  /** Nodes whose votes do not count at present, by a committed decision. */
  readonly excused: ReadonlySet<string>;
  /** Nodes that may have a newer state, so that this node cannot lead even with enough votes. */
  readonly awaited?: { readonly nodes: readonly string[]; readonly mayFence: boolean } | undefined;
  /** Nodes certain not to act: confirmed fenced, left cleanly, or confirmed off by an operator. */
  readonly dismissed: ReadonlySet<string>;
  /** The verdict of the ping targets, the shared disk or the arbiter on this partition. */
  readonly tieBreak: TieBreakVerdict;
}

export interface QuorumVerdict extends QuorumFacts {
  readonly quorate: boolean;
  /** Exactly half of the votes are here. */
  readonly evenSplit: boolean;
  /** The nodes that may be dismissed because the disk or the arbiter chose this partition. */
  readonly mayDismiss: readonly string[];
}

interface Tally {
  readonly votes: number;
  readonly expected: number;
  readonly needed: number;
  readonly missing: readonly string[];
  readonly excused?: readonly string[];
}

export function judgeQuorum(question: QuorumQuestion): QuorumVerdict {
  if ((question.awaited?.nodes.length ?? 0) > 0) return awaitPeers(question);
  const tally = count(question);
  const waitingFor = waitedFor(question, tally);
  const decision = decide(question, tally, waitingFor);
  return {
    quorate: false,
    needsDismissal: [],
    mayDismiss: [],
    ...decision,
    ...tally,
    evenSplit: isEven(tally),
    waitingFor: decision.reason === "waiting-for-all" ? waitingFor : [],
  };
}

/** The excused votes count again, because the decision to excuse them may be outdated. */
function awaitPeers(question: QuorumQuestion): QuorumVerdict {
  const { nodes, mayFence } = question.awaited!;
  const members = new Set([...question.members].filter((name) => !nodes.includes(name)));
  const tally = count({ ...question, members, excused: new Set() });
  return {
    quorate: false,
    reason: "may-be-outdated",
    needsDismissal: mayFence ? nodes.filter((name) => !question.members.has(name)) : [],
    mayDismiss: [],
    ...tally,
    evenSplit: isEven(tally),
    waitingFor: nodes,
  };
}

function count(question: QuorumQuestion): Tally {
  const { nodes, excused, members, settings } = question;
  const counting = nodes.filter((node) => !excused.has(node.name) && node.votes > 0);
  const sum = (some: readonly { readonly votes: number }[]) =>
    some.reduce((votes, node) => votes + node.votes, 0);
  const all = sum(nodes);
  const absent = Math.max(0, (settings.expectedVotes ?? all) - all);
  const expected = sum(counting) + absent;
  const missing = counting.filter((node) => !members.has(node.name)).map((node) => node.name);
  const votes = sum(counting.filter((node) => members.has(node.name)));
  const left = nodes.flatMap(({ name, votes }) => (votes > 0 && excused.has(name) ? name : []));
  const tally = { votes, expected, needed: Math.floor(expected / 2) + 1, missing: missing.sort() };
  return left.length === 0 ? tally : { ...tally, excused: left };
}

function isEven(tally: Tally): boolean {
  return tally.votes > 0 && tally.votes * 2 === tally.expected;
}

function waitedFor(question: QuorumQuestion, tally: Tally): readonly string[] {
  return question.settings.waitForAll && !question.seenAll ? tally.missing : [];
}

type Decision = Pick<QuorumVerdict, "reason"> &
  Partial<Pick<QuorumVerdict, "quorate" | "needsDismissal" | "mayDismiss" | "breaker">>;

function decide(question: QuorumQuestion, tally: Tally, waitingFor: readonly string[]): Decision {
  if (waitingFor.length > 0) return { reason: "waiting-for-all" };
  if (tally.votes >= tally.needed) return { quorate: true, reason: "majority" };
  return isEven(tally) ? decideEven(question, tally) : { reason: "minority" };
}

/** Exactly half: the options that decide such a split, in the order of their trustworthiness. */
function decideEven(question: QuorumQuestion, tally: Tally): Decision {
  const { settings, dismissed, members, nodes, excused } = question;
  const { missing } = tally;
  const breaker = tieBreakerOf(
    settings,
    nodes.filter((n) => n.votes > 0 && !excused.has(n.name)).map((n) => n.name),
  );
  if (breaker !== undefined) {
    if (members.has(breaker)) return { quorate: true, reason: "tie-breaker", breaker };
    return { reason: "even-split", breaker };
  }
  if (missing.length > 0 && missing.every((name) => dismissed.has(name))) {
    return { quorate: true, reason: "others-dismissed" };
  }
  return decideByArbitration(question, missing);
}

function decideByArbitration(question: QuorumQuestion, missing: readonly string[]): Decision {
  const { settings, nodes, tieBreak, dismissed } = question;
  const exclusive = settings.disk !== undefined || settings.arbiter !== undefined;
  const asked = exclusive || settings.pingTargets.length > 0;
  const survivor = settings.twoNode && nodes.filter((node) => node.votes > 0).length === 2;
  if (asked && tieBreak === "refused") return { reason: "tie-break-refused" };
  if (asked && tieBreak === "unknown") return { reason: "tie-break-unknown" };
  if (exclusive) return { quorate: true, reason: "tie-break-granted", mayDismiss: missing };
  // Both sides may reach a ping target, so a good ping permits fencing and decides nothing alone.
  if (asked || survivor) {
    // A node that has left or was fenced needs no further fencing.
    const needsDismissal = missing.filter((name) => !dismissed.has(name));
    return { reason: "needs-dismissal", needsDismissal };
  }
  return { reason: "even-split" };
}
