/** Why a partition has quorum, or has not; see `membership/quorum.ts`. */
export type QuorumReason =
  | "majority"
  | "tie-breaker"
  | "tie-break-granted"
  | "others-dismissed"
  | "waiting-for-all"
  | "may-be-outdated"
  | "needs-dismissal"
  | "tie-break-refused"
  | "tie-break-unknown"
  | "even-split"
  | "minority";

/** The votes of a partition and the resulting verdict. */
export interface QuorumFacts {
  readonly reason: QuorumReason;
  /** Votes of the members. */
  readonly votes: number;
  readonly expected: number;
  readonly needed: number;
  /** Nodes with a vote that are not members. */
  readonly missing: readonly string[];
  /** Nodes whose votes do not count at present, if there are any. */
  readonly excused?: readonly string[];
  /** `wait-for-all`: who has not been seen yet. */
  readonly waitingFor: readonly string[];
  /** Would be quorate once these are certain not to act (the survivor of two nodes may fence). */
  readonly needsDismissal: readonly string[];
  /** The node that `auto-tie-breaker` looks at in an even split. */
  readonly breaker?: string;
}

const WORDS: Readonly<Record<QuorumReason, (facts: QuorumFacts) => string>> = {
  majority: () => "a majority",
  minority: () => "no majority",
  "waiting-for-all": ({ waitingFor }) =>
    `waiting for ${waitingFor.join(", ")}, not seen since the start (wait-for-all)`,
  "may-be-outdated": ({ waitingFor }) => newerStateWords(waitingFor),
  "tie-breaker": ({ breaker }) => `an even split, and ${breaker} is here (auto-tie-breaker)`,
  "even-split": ({ breaker }) =>
    breaker === undefined
      ? "an even split, and no tie-breaker is configured"
      : `an even split, and ${breaker} is not here (auto-tie-breaker)`,
  "others-dismissed": ({ missing }) => `half of the votes, and ${missing.join(", ")} cannot act`,
  "needs-dismissal": ({ needsDismissal }) =>
    `half of the votes, until ${needsDismissal.join(", ")} is confirmed fenced or has left`,
  "tie-break-granted": () => "an even split, and the tie-breaker chose this side",
  "tie-break-refused": () => "an even split, and the tie-breaker chose the other side",
  "tie-break-unknown": () => "an even split, and the tie-breaker has not answered",
};

/** `1 of 3 votes, 2 needed: no majority`. */
export function quorumWords(facts: QuorumFacts): string {
  const { votes, expected, needed, reason, excused } = facts;
  const rest = excused === undefined ? "" : ` (not counted for now: ${excused.join(", ")})`;
  return `${votes} of ${expected} votes, ${needed} needed: ${WORDS[reason](facts)}${rest}`;
}

export function newerStateWords(nodes: readonly string[]): string {
  return `waiting for ${nodes.join(", ")}, which may have continued while this node was away`;
}
