import { becomeLeader } from "./leadership.ts";
import { reaches } from "./lost-state.ts";
import type { RaftCore } from "./raft-core.ts";
import type { RaftMessage } from "./raft-types.ts";
import { slownessOf, votersDigest } from "./voters.ts";

/**
 * Elections (Raft §5.2; pre-vote: thesis §9.6). The failure detector starts them, not a random timer. The
 * live voter with the highest rank stands at once, and the k-th stands k steps later, so a quiet network has
 * one candidate.
 *
 * When a voter loses the leader, it sends that candidate an unsolicited pre-vote and answers any request that
 * came too early, so the pre-vote adds no delay. In a large cluster the candidate waits one step for these
 * grants. Requests would wake every node during the takeover, before most have missed the leader.
 */

type PreVote = Extract<RaftMessage, { kind: "pre-vote" }>;
type PreVoteReply = Extract<RaftMessage, { kind: "pre-vote-reply" }>;
type Vote = Extract<RaftMessage, { kind: "vote" }>;
type VoteReply = Extract<RaftMessage, { kind: "vote-reply" }>;

/** In a large cluster, only this many top-ranked voters stand at once when a candidate's log is behind. */
const EAGER_RANKS = 3;

/** Each failed election doubles the wait for the next, up to this factor. */
const BACKOFF_MAX = 4;

/** Called whenever something changed that may call for an election, or end one. */
export function considerElection(core: RaftCore, awaitsGrants = false): void {
  if (core.role === "leader") return;
  if (!core.canStand || core.leaving || !core.hasLiveQuorum()) {
    if (core.role !== "follower") core.becomeFollower(core.term, undefined);
    core.timers.clear("election");
    core.elections = 0;
    return;
  }
  if (core.hasLiveLeader() || core.role !== "follower" || core.timers.isSet("election")) return;
  const rank = core.candidates().indexOf(core.self);
  if (rank === 0) startPreVote(core, awaitsGrants);
  else
    core.timers.set(
      "election",
      core.now + rank * core.options.rankStepMs * slownessOf(core.voters),
    );
}

/** Grants pre-votes to the top-ranked voter and to a deferred candidate, then considers standing. */
export function onLeaderLost(core: RaftCore): void {
  const deferred = core.deferredPreVote;
  core.deferredPreVote = undefined;
  core.becomeFollower(core.term, undefined);
  if (core.muted || core.leaving) return;
  const first = core.candidates()[0];
  const told = new Set<string>();
  if (deferred !== undefined && deferred.term > core.term) told.add(deferred.from);
  if (first !== undefined && first !== core.self) told.add(first);
  for (const name of told) grantPreVote(core, name, core.term + 1);
  considerElection(core, slownessOf(core.voters) > 1);
}

function grantPreVote(core: RaftCore, to: string, term: number): void {
  core.send(to, {
    kind: "pre-vote-reply",
    term,
    granted: true,
    disk: core.disk,
    leader: "",
    ...core.lost.position(),
  });
}

export function onElectionTimer(core: RaftCore): void {
  if (core.role === "leader" || core.hasLiveLeader()) return;
  if (core.role !== "follower") core.becomeFollower(core.term, undefined);
  if (!core.canStand || core.leaving || !core.hasLiveQuorum()) return;
  startPreVote(core);
}

/** On busy machines answers come late, and each further candidate makes them later. */
function armRetry(core: RaftCore): void {
  const rank = Math.max(0, core.candidates().indexOf(core.self));
  const { electionTimeoutMs, rankStepMs } = core.options;
  const slowness = slownessOf(core.voters);
  // Repeating a pre-vote is harmless among few voters. Repeating a vote discards the votes under way.
  const isHarmless = slowness === 1 && core.role === "pre-candidate";
  const backoff = isHarmless ? 1 : Math.min(BACKOFF_MAX, 2 ** Math.max(0, core.elections - 1));
  const waitMs = (electionTimeoutMs + rank * rankStepMs) * slowness * backoff;
  core.timers.set("election", core.now + waitMs);
}

export function startPreVote(core: RaftCore, awaitsGrants = false): void {
  core.role = "pre-candidate";
  core.leader = undefined;
  core.timers.clear("silence");
  core.granted.clear();
  core.grantDisks.clear();
  core.granted.add(core.self);
  core.emitRole();
  if (!awaitsGrants) core.elections += 1;
  armRetry(core);
  for (const [name, early] of [...core.earlyGrants].sort(byName)) {
    if (early.term === core.term + 1 && reaches(core.log, early)) core.granted.add(name);
  }
  if (hasWon(core)) {
    startVote(core, false);
    return;
  }
  if (awaitsGrants) {
    core.timers.set("election", core.now + core.options.rankStepMs);
    return;
  }
  const { lastIndex, lastTerm } = core.log;
  const term = core.term + 1;
  const digest = votersDigest(core.voters);
  // After a loss of disks, nodes without a counting vote may hold the best log.
  const asked =
    core.lost.peers().length > 0
      ? core.replicas().filter((name) => core.isAlive(name))
      : core.electorate();
  for (const name of asked) {
    if (name === core.self || core.granted.has(name)) continue;
    core.send(name, { kind: "pre-vote", term, digest, lastIndex, lastTerm });
  }
}

function byName(a: readonly [string, unknown], b: readonly [string, unknown]): number {
  return a[0] < b[0] ? -1 : 1;
}

function hasWon(core: RaftCore): boolean {
  const founding = core.log.lastIndex === 0;
  if (founding && core.options.foundingNeedsAll) {
    return core.voters.every((voter) => voter.weight === 0 || core.granted.has(voter.name));
  }
  return core.isQuorumOf(core.granted, core.lost.consentingPeers());
}

export function startVote(core: RaftCore, transfer: boolean): void {
  core.role = "candidate";
  core.leader = undefined;
  core.setTerm(core.term + 1, core.self);
  core.earlyGrants.clear();
  // A request promises nothing, so it can be sent before our own vote is durable. That vote counts only once
  // it is stored (`onOwnVoteStored`).
  core.voteForSelf();
  core.granted.clear();
  core.emitRole();
  armRetry(core);
  const { lastIndex, lastTerm } = core.log;
  const digest = votersDigest(core.voters);
  for (const name of core.electorate()) {
    if (name === core.self) continue;
    core.send(name, { kind: "vote", term: core.term, digest, transfer, lastIndex, lastTerm });
  }
}

export function onOwnVoteStored(core: RaftCore): void {
  if (core.role !== "candidate" || core.vote !== core.self) return;
  core.granted.add(core.self);
  countVotes(core);
}

function countVotes(core: RaftCore): void {
  if (core.role === "candidate" && core.canStand && hasWon(core)) becomeLeader(core);
}

/** Founding: logs are empty on both sides, so the voter sets must be the same. */
function isStranger(core: RaftCore, digest: string): boolean {
  return core.log.lastIndex === 0 && digest !== votersDigest(core.voters);
}

export function onPreVote(core: RaftCore, from: string, m: PreVote): void {
  if (core.muted) return;
  const upToDate = core.lost.mayVoteFor(m);
  const founding = m.lastIndex === 0;
  if (founding && isStranger(core, m.digest)) {
    core.noteOnce(
      "warn",
      "voters-differ",
      from,
      `${from} was started with a different set of voters`,
    );
    return;
  }
  // A leader that asks for the next term has stepped down.
  if (from === core.leader && m.term > core.term) onLeaderLost(core);
  if (core.hasLiveLeader()) {
    // This node may be about to lose the leader too.
    if (m.term > core.term && upToDate) core.deferredPreVote = { from, term: m.term };
    refusePreVote(core, from);
  } else if (m.term > core.term && upToDate) {
    grantPreVote(core, from, m.term);
    giveWay(core, m.term);
  } else {
    refusePreVote(core, from);
    // The candidate's log may be behind ours, in which case it could vote for us.
    const free = core.role === "follower" && core.canStand && !core.leaving;
    if (upToDate || !free || !core.hasLiveQuorum()) return;
    // If all voters stood at once, the number of requests would be quadratic.
    const isEager =
      slownessOf(core.voters) === 1 || core.candidates().indexOf(core.self) < EAGER_RANKS;
    if (isEager) startPreVote(core);
    else considerElection(core);
  }
}

/** In a large cluster, yields to the first candidate. Only once per term, since it may be unable to win. */
function giveWay(core: RaftCore, term: number): void {
  if (slownessOf(core.voters) === 1 || core.role !== "follower" || core.gaveWayIn === term) return;
  core.gaveWayIn = term;
  armRetry(core);
}

/** Asks a peer for its disk, epoch and log position. Term 0 is always refused, and the refusal has them. */
export function survey(core: RaftCore, to: string): void {
  const { lastIndex, lastTerm } = core.log;
  core.send(to, {
    kind: "pre-vote",
    term: 0,
    digest: votersDigest(core.voters),
    lastIndex,
    lastTerm,
  });
}

/** Until they answer, surveys the living peers that this node has waited for since it booted. */
export function surveyAfterBoot(core: RaftCore): void {
  if (core.timers.isSet("boot-survey") || core.muted) return;
  for (const name of core.boot.awaited().filter((each) => core.isAlive(each))) {
    survey(core, name);
    core.timers.set("boot-survey", core.now + core.options.heartbeatMs);
  }
}

export function refusePreVote(core: RaftCore, to: string): void {
  core.send(to, {
    kind: "pre-vote-reply",
    term: core.term,
    granted: false,
    disk: core.disk,
    leader: core.hasLiveLeader() ? (core.leader ?? "") : "",
    ...core.lost.position(),
  });
}

export function onPreVoteReply(core: RaftCore, from: string, m: PreVoteReply): void {
  core.learnDisk(from, m.disk);
  core.lost.learn(from, m);
  if (core.lost.reported.has(from)) core.boot.answered.add(from);
  if (!m.granted) {
    const late = m.term > core.term;
    const wasAsking = core.role === "pre-candidate";
    if (!late || core.role === "leader") return;
    core.becomeFollower(m.term, core.hasLiveLeader() ? core.leader : undefined);
    // Only our term was too low: ask again with the right one.
    if (wasAsking && m.leader === "") onElectionTimer(core);
    else considerElection(core);
    return;
  }
  if (m.term !== core.term + 1 || !core.countsFrom(from, m.disk)) return;
  if (core.role === "pre-candidate") {
    if (!reaches(core.log, m)) return;
    core.granted.add(from);
    if (hasWon(core)) startVote(core, false);
  } else if (core.role === "follower") {
    const { term, lastIndex, lastTerm } = m;
    core.earlyGrants.set(from, { term, lastIndex, lastTerm });
  }
}

export function onVote(core: RaftCore, from: string, m: Vote): void {
  if (core.muted || core.storageTrouble) return;
  if (m.lastIndex === 0 && isStranger(core, m.digest)) return;
  // While the leader is alive, ignore the request and its higher term.
  if (core.hasLiveLeader() && !m.transfer && m.term > core.term) return;
  if (m.term > core.term) core.becomeFollower(m.term, undefined);
  const free = core.vote === undefined || core.vote === from;
  const granted = m.term === core.term && free && core.role !== "leader" && core.lost.mayVoteFor(m);
  const reply = { kind: "vote-reply", term: core.term, granted, disk: core.disk } as const;
  if (!granted) {
    core.send(from, reply);
    considerElection(core);
    return;
  }
  if (core.role !== "follower") core.becomeFollower(core.term, undefined);
  if (core.vote === undefined) {
    core.setTerm(core.term, from);
    core.elections += 1;
  }
  // Give the candidate time to win before this node stands.
  armRetry(core);
  core.promise(from, reply);
}

export function onVoteReply(core: RaftCore, from: string, m: VoteReply): void {
  core.learnDisk(from, m.disk);
  if (m.term > core.term) {
    core.becomeFollower(m.term, undefined);
    considerElection(core);
    return;
  }
  if (core.role !== "candidate" || m.term !== core.term || !m.granted) return;
  if (!core.countsFrom(from, m.disk)) return;
  core.granted.add(from);
  core.grantDisks.set(from, m.disk);
  countVotes(core);
}
