/* The choice of a primary from the record and the votes: rules 4 to 7 of redis-record.ts. */
import { type AgentMessage, agentMessage } from "../../model/agents/agent-message.ts";
import { BLANK } from "../database-record.ts";
import { latestHistory, recordedRun } from "./redis-record.ts";
import {
  isDiverged,
  livePrimary,
  type RedisGroup,
  type RedisVote,
  reportOf,
  voteOf,
} from "./redis-reports.ts";

export interface ElectionResult {
  /** The nodes that may be promoted. */
  readonly elected: readonly string[];
  /** The reason that there are none, if the operator can help. */
  readonly obstacle?: AgentMessage;
  /** The operator may choose the local copy. With `loss`, that needs `--accept-loss`. */
  readonly choice?: "first" | "loss";
}

interface Ballot extends RedisVote {
  readonly node: string;
}

/** The age of a copy that has keys, but belongs to no recorded history. */
const FOREIGN = 1;

/** `wasReplicated`: this agent has replicated the local copy before. */
export function elect(reported: RedisGroup, wasReplicated: boolean): ElectionResult {
  const group = countEarlyVotes(reported);
  if (group.isOutdated) {
    const obstacle = agentMessage(
      "RECORD_OUTDATED",
      "no node is promoted, because after a forced takeover or recovery the newest data may be elsewhere",
      `bring the missing node back, or accept the loss: ${chooseCommand(group)} --accept-loss`,
    );
    return { elected: [], obstacle, choice: "loss" };
  }
  const { record, self } = group;
  const diverged = ballotsOf(group).filter((each) => isDiverged(each, record.histories));
  if (livePrimary(group) !== undefined)
    return diverged.some(({ node }) => node === self)
      ? keepDiverged(group, [self])
      : { elected: [] };
  const recorded = diverged.filter(({ node }) => recordedRun(record, node) !== undefined);
  if (recorded.length > 0) return electDiverged(group, recorded);
  const elected = electByOffset(group) ?? electLastPrimary(group);
  // A replica confirms writes before it has a note, while it rewrites its append-only file after its first copy.
  const mayLoseWrites = wasReplicated || latestHistory(record) !== BLANK;
  return elected === undefined ? electNewest(group, mayLoseWrites) : { elected };
}

/** If all members stopped early, the primary may have been shut down without the quorum to record its last offset. */
function countEarlyVotes(group: RedisGroup): RedisGroup {
  const { primary, members } = group.record;
  const hasIntact = members.some(({ node }) => voteOf(group, node)?.standing === "intact");
  if (!hasIntact && voteOf(group, primary.node) === undefined) return group;
  const peers = group.peers.map((peer) => {
    const vote = voteOf(group, peer.name);
    return vote?.standing === "early"
      ? { ...peer, report: { ...vote, standing: "intact" } as const }
      : peer;
  });
  return { ...group, peers };
}

function chooseCommand({ resource }: RedisGroup): string {
  return `paceline resource choose-data ${resource} NODE`;
}

function ballotsOf(group: RedisGroup): Ballot[] {
  return group.peers.flatMap(({ name }) => {
    const vote = voteOf(group, name);
    return vote === undefined ? [] : { ...vote, node: name };
  });
}

/** Rule 7. Up to the point where they left the latest history, diverged copies vote like any other. */
function electDiverged(group: RedisGroup, diverged: readonly Ballot[]): ElectionResult {
  const history = latestHistory(group.record);
  const peers = group.peers.map((peer) => {
    const ballot = diverged.find(({ node, offset }) => node === peer.name && offset !== undefined);
    return ballot ? { ...peer, report: { ...ballot, standing: "intact", history } as const } : peer;
  });
  const elected = (electByOffset({ ...group, peers }) ?? []).filter((name) =>
    diverged.some(({ node, standing }) => node === name && standing === "promoted"),
  );
  return elected.length > 0
    ? { elected }
    : keepDiverged(
        group,
        diverged.map(({ node }) => node),
      );
}

function keepDiverged(group: RedisGroup, nodes: readonly string[]): ElectionResult {
  const obstacle = agentMessage(
    "COPY_DIVERGED",
    `Redis on ${nodes.join(", ")} was promoted or redirected by hand, and has writes that the other copies lack`,
    `name the copy that replaces the others: ${chooseCommand(group)} --accept-loss`,
  );
  return { elected: [], obstacle, choice: "loss" };
}

/** Rule 4. */
function electByOffset(group: RedisGroup): string[] | undefined {
  const { primary, members, floor } = group.record;
  const latest = latestHistory(group.record);
  const isIntact = (node: string): boolean => voteOf(group, node)?.standing === "intact";
  const hasPrimary = isIntact(primary.node) && voteOf(group, primary.node)?.history === latest;
  const hasMembers = members.length > 0 && members.every(({ node }) => isIntact(node));
  if (!hasPrimary && !hasMembers) return undefined;
  const current = ballotsOf(group).filter(({ history }) => history === latest);
  const highest = Math.max(floor, ...current.map(({ offset = 0 }) => offset));
  const elected = current.filter(({ offset }) => offset === highest).map(({ node }) => node);
  return elected.length > 0 ? elected : undefined;
}

/** Rule 5. Members that are about to vote come first, because their promotion needs no full synchronization. */
function electLastPrimary(group: RedisGroup): string[] | undefined {
  const { primary, members } = group.record;
  const isVoteDue = members.some(({ node, run }) => {
    const report = reportOf(group, node);
    return report?.phase === "attached" && report.run === run;
  });
  // An intact one fails rule 4 if its promotion was recorded only after it had given up.
  const standing = voteOf(group, primary.node)?.standing;
  const isComplete = standing === "synced" || standing === "intact";
  return isComplete && !isVoteDue ? [primary.node] : undefined;
}

/** Rule 6. */
function electNewest(group: RedisGroup, mayLoseWrites: boolean): ElectionResult {
  const missing = group.peers.map(({ name }) => name).filter((name) => !voteOf(group, name));
  if (missing.length > 0) {
    const obstacle = agentMessage(
      "LOSS_POSSIBLE",
      `no node is promoted, because the newest data may be on ${missing.join(", ")}`,
      `start ${group.resource} there, or accept the loss: ${chooseCommand(group)} --accept-loss`,
    );
    return { elected: [], obstacle, choice: "loss" };
  }
  const ballots = ballotsOf(group);
  const compare = (a: Ballot, b: Ballot): number => {
    const other = rankOf(group, b);
    return rankOf(group, a).reduce((order, each, index) => order || each - other[index]!, 0);
  };
  const newest = ballots.filter((each) => ballots.every((other) => compare(each, other) >= 0));
  const holders = ballots.filter(({ keys }) => keys > 0);
  const origins = new Set(
    holders.map(({ node, history, offset }) => (offset === undefined ? node : (history ?? node))),
  );
  const [winner] = newest;
  if (winner === undefined) return { elected: [] };
  if (origins.size > 1 && ageOf(group, winner) === FOREIGN)
    return leaveToOperator(group, holders, mayLoseWrites);
  // A snapshot from before the first write is empty too, and must not replace data of unknown origin.
  const isDoubtful = winner.keys === 0 && winner.standing !== "intact";
  if (isDoubtful && holders.some((each) => ageOf(group, each) === FOREIGN))
    return leaveToOperator(group, [winner, ...holders], mayLoseWrites);
  const rivals = ballots.filter((each) => each !== winner && mayBeAhead(group, each, winner));
  if (rivals.length > 0) return leaveToOperator(group, [winner, ...rivals], true);
  return { elected: newest.map(({ node }) => node) };
}

/** Whether a copy may have confirmed writes that the winner lacks. An append-only file has no offset after a crash. */
function mayBeAhead(group: RedisGroup, copy: Ballot, winner: Ballot): boolean {
  const { record } = group;
  const age = ageOf(group, copy);
  if (age === 0) return false;
  if (winner.node === record.primary.node && winner.standing === "crashed")
    return winner.offset === undefined && copy.standing === "intact";
  // A note may be missing or lag behind its files. Beside a note, files without a history are an early snapshot.
  if (recordedRun(record, copy.node) !== undefined && copy.offset === undefined)
    return age > FOREIGN || copy.standing === "outside";
  if (age < ageOf(group, winner)) return false;
  return winner.offset === undefined || winner.offset < (copy.offset ?? record.floor);
}

function leaveToOperator(
  group: RedisGroup,
  holders: readonly Ballot[],
  mayLoseWrites: boolean,
): ElectionResult {
  const own = voteOf(group, group.self);
  const isBehind = ballotsOf(group).some(
    ({ history, offset = 0 }) => history === own?.history && offset > (own?.offset ?? offset),
  );
  const choice = isBehind || mayLoseWrites ? "loss" : "first";
  const names = holders.map(({ node, keys }) => `${node} (${keys} keys)`).join(", ");
  const obstacle = agentMessage(
    "DATA_AMBIGUOUS",
    `no node is promoted, because the data on ${names} cannot be compared`,
    `name the copy that replaces the others: ${chooseCommand(group)}${choice === "loss" ? " --accept-loss" : ""}`,
  );
  return {
    elected: [],
    obstacle,
    ...(holders.some(({ node }) => node === group.self) && { choice }),
  };
}

/** Higher for later histories, and 0 for a copy without data. */
function ageOf({ record }: RedisGroup, { history = "", keys }: Ballot): number {
  const index = record.histories.indexOf(history);
  if (index >= 0) return FOREIGN + record.histories.length - index;
  return keys > 0 ? FOREIGN : 0;
}

/** Newer copies are higher in the first number that differs. */
function rankOf(group: RedisGroup, ballot: Ballot): number[] {
  const { primary, floor } = group.record;
  let trust = 0;
  if (ballot.standing === "intact" && ballot.offset !== undefined) trust = 3;
  if (ballot.standing === "synced" || ballot.standing === "crashed")
    trust = ballot.node === primary.node ? 2 : 1;
  // A recorded copy without an offset was probably ahead of every copy that the record has dropped.
  return [ageOf(group, ballot), ballot.offset ?? (trust > 0 ? floor : 0), trust, ballot.keys];
}
