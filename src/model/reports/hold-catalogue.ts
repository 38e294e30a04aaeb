import type { Millis } from "../../core/units.ts";

/** A reason why the cluster delays what the definition asks for. */
export interface Hold {
  readonly code: HoldCode;
  /** The nodes that it waits for. */
  readonly nodes: readonly string[];
  /** The primitives that it delays; absent if it delays all work. */
  readonly resources?: readonly string[];
  /** Absent if it has no deadline. */
  readonly leftMs?: Millis;
}

/**
 * Where a hold takes effect.
 *
 *     planning   no plan is made
 *     input      the planner is given a restriction, so that its plan is complete and can settle
 *     actions    actions are left out of the plan, with all that depends on them
 *     orders     a member delays or refuses an order that it has received
 */
export type HoldStage = "planning" | "input" | "actions" | "orders";

interface HoldEntry {
  readonly stage: HoldStage;
  /** Why the wait is necessary. */
  readonly reason: string;
  /** Completes the sentence "it waits for …". */
  waitsFor(values: { readonly nodes: string; readonly left: string }): string;
}

/** Every hold. `controller/hold-list.ts` has the function for each. Codes may be added but never renamed. */
export const HOLDS = {
  NO_DEFINITION: {
    stage: "planning",
    reason: "The DC acts only on a committed definition that names its node.",
    waitsFor: ({ nodes }) => `a committed definition that includes ${nodes}`,
  },
  STATE_CONFLICT: {
    stage: "planning",
    reason: "Members have contradicting histories, and either may be the right one.",
    waitsFor: () => "an operator to choose between the contradicting states",
  },
  ROLE_CHANGE: {
    stage: "planning",
    reason: "Quorum was just gained or lost, and the node has yet to change its role.",
    waitsFor: ({ nodes }) => `${nodes} to change its role`,
  },
  RESTARTING: {
    stage: "planning",
    reason: "A daemon restarts while its resources keep running.",
    waitsFor: ({ nodes }) => `the daemon of ${nodes} to be back`,
  },
  LETTING_GO: {
    stage: "planning",
    reason: "Without fencing, a lost node is given time to stop its resources.",
    waitsFor: ({ nodes }) => `${nodes} to release resources`,
  },
  TIE_BREAKER: {
    stage: "planning",
    reason: "The tie-breaker is about to decide which half of the nodes continues.",
    waitsFor: ({ nodes }) => `the tie-breaker to decide between this side and ${nodes}`,
  },
  SETTLING: {
    stage: "planning",
    reason:
      "Quorum was gained a moment ago, and a running node may yet be admitted or report that it runs nothing.",
    waitsFor: ({ nodes, left }) => `a decision on whether ${nodes} can join, for up to ${left}`,
  },
  LOST_AGAIN: {
    stage: "planning",
    reason: "A node was lost again right after a takeover, which may itself cut the network.",
    waitsFor: ({ nodes, left }) =>
      `${nodes} to return, for up to ${left}, since it was lost again at once`,
  },
  QUORUM_MAY_RETURN: {
    stage: "planning",
    reason: "Quorum was lost a moment ago, and may return before resources must stop.",
    waitsFor: ({ left }) => `quorum to return, for up to ${left}`,
  },
  RETURNING: {
    stage: "planning",
    reason: "A member is still recorded as away. If it were lost again, it would count as off.",
    waitsFor: ({ nodes }) => `the return of ${nodes} to be committed`,
  },
  ADMISSION: {
    stage: "planning",
    reason: "A new member's earlier report that it runs nothing is still valid.",
    waitsFor: ({ nodes }) => `the admission of ${nodes} to be committed`,
  },
  NO_STATUS: {
    stage: "planning",
    reason: "Unknown is not stopped: a member that has not reported may run anything.",
    waitsFor: ({ nodes }) => `the status of ${nodes}`,
  },
  PLAN_RATE: {
    stage: "planning",
    reason: "Many plans in a row have not settled the cluster, or planning has failed.",
    waitsFor: ({ left }) => `the next plan, in ${left}: the last ones did not settle the cluster`,
  },
  NO_MOVES: {
    stage: "input",
    reason: "A move to a node that has not had quorum would stop a resource and not start it.",
    waitsFor: ({ nodes }) => `${nodes} to join a quorum before anything moves`,
  },
  UNPROBED: {
    stage: "input",
    reason:
      "The resources of a restarted daemon count as stopped until they are probed, so others could move away and back.",
    waitsFor: ({ nodes }) => `${nodes} to probe its resources before anything moves`,
  },
  BLOCKED: {
    stage: "input",
    reason:
      "The stop of a configuration that had never run has failed, so parts of it may be active.",
    waitsFor: ({ nodes }) => `an operator to deal with its failed stop on ${nodes}`,
  },
  RETRYING: {
    stage: "input",
    reason: "No active resource makes room for one that may fail again.",
    waitsFor: ({ nodes }) => `the retry of a failed resource on ${nodes} before anything moves`,
  },
  COUNTED_OFF: {
    stage: "input",
    reason: "A node that was recorded as off has returned with resources running.",
    waitsFor: ({ nodes }) => `${nodes} to be fenced again, or to stop its stale copies`,
  },
  STALE_COPY: {
    stage: "actions",
    reason: "A copy of the resource may still run on a node that was recorded as off.",
    waitsFor: ({ nodes }) => `the end of the stale copy on ${nodes}`,
  },
  EARLIER_STOP: {
    stage: "actions",
    reason:
      "The target of a move is still stopping the resource for an earlier DC, and that stop may hang.",
    waitsFor: ({ nodes }) => `an earlier stop on ${nodes} to end`,
  },
  PROBING: {
    stage: "actions",
    reason: "A node that waits to join may be about to report that it needs no fencing.",
    waitsFor: ({ nodes }) => `${nodes} to report that no resources run there`,
  },
  NOT_ADMITTED: {
    stage: "actions",
    reason: "The other nodes may count a node as off until it has been in a quorum with them.",
    waitsFor: ({ nodes }) => `${nodes} to join a quorum`,
  },
  NO_RIGHT_TO_FENCE: {
    stage: "actions",
    reason: "Fencing that gains no quorum would only power off the nodes that serve.",
    waitsFor: ({ nodes }) => `quorum, without which this side does not fence ${nodes}`,
  },
  OWN_GRACE: {
    stage: "actions",
    reason: "A side that has lost quorum keeps its resources for the grace period.",
    waitsFor: ({ left }) => `the grace period of this side; no-quorum-policy applies in ${left}`,
  },
  GRACE_PERIOD: {
    stage: "actions",
    reason: "A silent node keeps its resources and its power for the grace period.",
    waitsFor: ({ nodes, left }) => `the grace period of ${nodes}, which ends in ${left}`,
  },
  WINDING_DOWN: {
    stage: "actions",
    reason:
      "The leaving nodes will end the quorum, after which a watchdog would cut slow stops short.",
    waitsFor: ({ nodes }) => `all operations to end before ${nodes} may leave`,
  },
  PAUSED: {
    stage: "orders",
    reason:
      "After a long pause, a node may have been recorded as off, and the order may be obsolete.",
    waitsFor: ({ nodes }) => `a DC to confirm that ${nodes} was not recorded as off`,
  },
  LEAVING: {
    stage: "orders",
    reason: "A node that is recorded as having left must not run anything.",
    waitsFor: ({ nodes }) => `another node, since ${nodes} is about to leave`,
  },
  NOT_JOINED: {
    stage: "orders",
    reason: "The other nodes may count this one as off, which its DC may not know.",
    waitsFor: ({ nodes }) => `${nodes} to join a quorum`,
  },
  WATCHDOG: {
    stage: "orders",
    reason: "A resource may start only once the other nodes know whether a watchdog protects it.",
    waitsFor: ({ nodes }) => `the state of the watchdog of ${nodes} to be committed`,
  },
} as const satisfies Record<string, HoldEntry>;

export type HoldCode = keyof typeof HOLDS;

export type HoldCodesOf<Stage extends HoldStage> = {
  [Code in HoldCode]: (typeof HOLDS)[Code]["stage"] extends Stage ? Code : never;
}[HoldCode];

/** Describes the wait of a hold; undefined for the code of a later release. */
export function holdWords({ code, nodes, leftMs = 0 }: Hold): string | undefined {
  if (!Object.hasOwn(HOLDS, code)) return undefined;
  const left = `${Math.ceil(leftMs / 1_000)} s`;
  return (HOLDS[code] as HoldEntry).waitsFor({ nodes: nodes.join(", "), left });
}

/** Whether the hold keeps the DC from settling, although no operation is to blame. */
export function isDelaying({ code }: Hold): boolean {
  const stage = Object.hasOwn(HOLDS, code) ? HOLDS[code].stage : undefined;
  return stage === "planning" || stage === "actions";
}

/** The holds that concern a primitive. A restriction of all resources is not the reason why one of them waits. */
export function holdsOn(
  { holds = [] }: { readonly holds?: readonly Hold[] },
  primitive: string,
): Hold[] {
  return holds.filter((hold) => hold.resources?.includes(primitive) ?? isDelaying(hold));
}
