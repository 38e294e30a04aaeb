import { considerElection, survey } from "./election.ts";
import { RECOVERY_TERMS, reaches } from "./lost-state.ts";
import type { RaftCore } from "./raft-core.ts";
import { setCommit } from "./replication.ts";
import { findVoter, isQuorum, onlyVoter, votersOf } from "./voters.ts";

/*
 * After a split, a fencing or `last-man-standing`, few votes may count. If those voters lose their
 * disks, no election may succeed, although an excused node may have the whole log.
 *
 * So an excused node without a leader asks the others for their disks and log positions. If the intact
 * voters are not a majority, only the best log may continue (rule 3 in `lost-state.ts`). An excused node
 * that has it makes itself the only voter, and then admits the others as any leader does. Ties go to a
 * counting voter, then by name.
 */

/** Longer than an ordinary election. */
const SURVEY_MS = 1_000;

function isExcusedAndLeaderless(core: RaftCore): boolean {
  if (core.hasLiveLeader() || core.muted || core.leaving || core.alive.size === 0) return false;
  const hasVotes = core.rules.nodes.some(({ name, votes }) => name === core.self && votes > 0);
  return hasVotes && findVoter(core.voters, core.self)?.weight === 0;
}

/** To be called after every step. */
export function armSurvey(core: RaftCore): void {
  if (!isExcusedAndLeaderless(core)) core.timers.clear("survey");
  else if (!core.timers.isSet("survey")) core.timers.set("survey", core.now + SURVEY_MS);
}

export function onSurveyTimer(core: RaftCore): void {
  if (!isExcusedAndLeaderless(core)) return;
  const others = core.replicas().filter((name) => core.isAlive(name));
  if (isSuccessor(core, others)) {
    becomeOnlyVoter(core);
    return;
  }
  for (const name of others) survey(core, name);
}

function isSuccessor(core: RaftCore, others: readonly string[]): boolean {
  const { lost, self, voters } = core;
  if (core.storageTrouble || lost.isLost) return false;
  const counts = (name: string): boolean => (findVoter(voters, name)?.weight ?? 0) > 0;
  const intact = others.filter((name) => !core.hasLostDisk(name));
  const sets = [voters, core.log.votersAt(core.commit).voters];
  if (sets.some((each) => isQuorum(each, new Set(intact), new Set()))) return false;
  const defined = votersOf(core.rules);
  if (!lost.areAllIntact([...defined, ...voters], new Set([self, ...intact]), lost.peers()))
    return false;
  const own = lost.position();
  return others.every((name) => {
    const theirs = lost.reported.get(name);
    if (theirs === undefined || !reaches(own, theirs)) return false;
    if (counts(name)) return core.hasLostDisk(name) || !reaches(theirs, own);
    const isRival = (findVoter(defined, name)?.weight ?? 0) > 0;
    if (!isRival || !reaches(theirs, own)) return true;
    return lost.isAdmitted && (core.hasLostDisk(name) || self < name);
  });
}

function becomeOnlyVoter(core: RaftCore): void {
  const message = "too many voters have lost their state: continuing with that of this node";
  core.note("warn", "voters-lost", message);
  core.becomeFollower(core.term + RECOVERY_TERMS, undefined);
  const voters = onlyVoter(core.voters, core.self, core.disk);
  const { founding } = core.log.latestVoters();
  setCommit(core, core.appendOwn({ kind: "voters", voters, founding }).index);
  considerElection(core);
}
