import { type CopyId, type DatabaseRecord, MEMBERS_MAX } from "./database-record.ts";
import { canVote, holderOf, isInPhase, type Peer, type ReplicaGroup } from "./replica-group.ts";
import { isVote, type Vote } from "./vote-count.ts";

/** A commit waits for one of these copies, and forever if there is none. `alone`: it does not wait. */
export type Confirmers = readonly CopyId[] | "alone";

/** The members after an election: voters on the winning timeline, preferably those that were recorded. */
export function firstMembers(group: ReplicaGroup, candidate: CopyId, best: Vote): CopyId[] {
  const { engine, record } = group;
  const recorded = [...record.members, record.primary].map((each) => holderOf(group, each));
  const voters = [...recorded, ...group.peers].filter(
    (each) =>
      isVote(group, each) && engine.timelineOf(each.position) === engine.timelineOf(best.position),
  );
  return copiesOf(voters, candidate).slice(0, MEMBERS_MAX);
}

/** The replicas that may be members if they have caught up, in order of preference. */
export function eligibleMembers(group: ReplicaGroup): CopyId[] {
  const members = group.record.members.map((each) => holderOf(group, each)).filter(canVote);
  // Only a replica that follows in this epoch has been checked for a diverged log.
  const followers = group.peers.filter((each) => isInPhase(group, each, "following"));
  return copiesOf([...members, ...followers], group.record.primary);
}

function copiesOf(peers: readonly Peer[], except: CopyId): CopyId[] {
  return [...new Set(peers.map(({ copy }) => copy))].filter((each) => each !== except);
}

export function recordedConfirmers(
  { mode, members }: DatabaseRecord,
  mayCommitAlone: boolean,
): Confirmers {
  return mode === "async" || (members.length === 0 && mayCommitAlone) ? "alone" : members;
}
