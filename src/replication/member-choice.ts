import {
  type Confirmers,
  type CopyId,
  type DatabaseRecord,
  MEMBERS_MAX,
  nodeOf,
} from "./database-record.ts";
import { canVote, holderOf, isInPhase, type Peer, type ReplicaGroup } from "./replica-group.ts";
import { isVote, type Vote } from "./vote-count.ts";

interface MemberSettings {
  readonly neverConfirm?: readonly string[];
}

/** The members after an election: voters on the winning timeline, preferably those that were recorded. */
export function firstMembers(
  group: ReplicaGroup,
  settings: MemberSettings,
  candidate: CopyId,
  best: Vote,
): CopyId[] {
  const { engine, record } = group;
  const recorded = [...record.members, record.primary].map((each) => holderOf(group, each));
  const voters = [...recorded, ...group.peers].filter(
    (each) =>
      isVote(group, each) && engine.timelineOf(each.position) === engine.timelineOf(best.position),
  );
  return copiesOf(voters, settings, candidate).slice(0, MEMBERS_MAX);
}

/** The replicas that may be members if they have caught up, in order of preference. */
export function eligibleMembers(group: ReplicaGroup, settings: MemberSettings): CopyId[] {
  const members = group.record.members.map((each) => holderOf(group, each)).filter(canVote);
  // Only a replica that follows in this epoch has been checked for a diverged log.
  const followers = group.peers.filter((each) => isInPhase(group, each, "following"));
  return copiesOf([...members, ...followers], settings, group.record.primary);
}

/** Every member's vote is needed, so one that could not vote promptly confirms only as a last resort. */
export function preferredMembers(
  current: readonly CopyId[],
  slowNodes: readonly string[],
): CopyId[] {
  const prompt = current.filter((each) => !slowNodes.includes(nodeOf(each)));
  return prompt.length > 0 ? prompt.slice(0, MEMBERS_MAX) : current.slice(0, MEMBERS_MAX);
}

function copiesOf(
  peers: readonly Peer[],
  { neverConfirm }: MemberSettings,
  except: CopyId,
): CopyId[] {
  const allowed = peers.filter(({ name }) => !neverConfirm?.includes(name));
  return [...new Set(allowed.map(({ copy }) => copy))].filter((each) => each !== except);
}

export function recordedConfirmers(
  { mode, members }: DatabaseRecord,
  mayCommitAlone: boolean,
): Confirmers {
  return mode === "async" || (members.length === 0 && mayCommitAlone) ? "alone" : members;
}
