import { type AgentMessage, agentMessage } from "../model/agents/agent-message.ts";
import type { Position } from "./database-engine.ts";
import {
  canVote,
  holderOf,
  isInPhase,
  type Peer,
  type ReplicaGroup,
  willVote,
} from "./replica-group.ts";
import { mayBeShutDown } from "./shutdown-suspicion.ts";

export type Vote = Peer & { readonly position: Position };

export function isVote(group: ReplicaGroup, peer: Peer): peer is Vote {
  if (!isInPhase(group, peer, "voted") || peer.position === undefined) return false;
  // Only an interrupted promotion of the recorded primary leads to an unrecorded timeline.
  const { engine, record } = group;
  return (
    engine.timelineOf(peer.position) <= record.timeline ||
    (peer.copy === record.primary && record.floor === undefined)
  );
}

/** The highest vote, if it is proven to include every confirmed commit (rule 4). */
export function winningVote(group: ReplicaGroup): Vote | undefined {
  const { engine, record } = group;
  const best = mostAdvanced(
    group,
    group.peers.filter((each) => isVote(group, each)),
  );
  if (record.state !== "election" || best === undefined) return undefined;
  if (record.floor !== undefined && !engine.includes(best.position, record.floor)) return undefined;
  const members = record.members.map((each) => holderOf(group, each));
  if (isVote(group, holderOf(group, record.primary)))
    return members.some((each) => mayExceed(group, each, best)) ? undefined : best;
  const haveMembersVoted = members.every(
    (each) => isVote(group, each) || (record.mode === "async" && !willVote(each)),
  );
  return record.floor !== undefined && haveMembersVoted ? best : undefined;
}

/** Whether a peer takes part in the election, but has not applied all that it has received. */
export function hasBacklog(group: ReplicaGroup, peer: Peer): boolean {
  return peer.backlog !== undefined && isInPhase(group, peer, "standby");
}

/** The primary's vote suffices, unless its disk was rolled back. The backlog of a member would expose that. */
function mayExceed(group: ReplicaGroup, member: Peer, best: Vote): boolean {
  if (!hasBacklog(group, member)) return false;
  if (member.received === undefined) return member.backlog === "applying";
  return !group.engine.includes(best.position, member.received);
}

/** The peers that must apply their backlog before the election can be won. */
export function awaitedAppliers(group: ReplicaGroup): Peer[] {
  const { record, peers } = group;
  if (record.state !== "election" || winningVote(group) !== undefined) return [];
  const haveMembersVoted = record.members.every((each) => isVote(group, holderOf(group, each)));
  // Without a member's vote missing, only another copy can reach the floor.
  const isNeeded = ({ copy }: Peer): boolean =>
    haveMembersVoted || copy === record.primary || record.members.includes(copy);
  return peers.filter(
    (each) => hasBacklog(group, each) && each.backlog === "applying" && isNeeded(each),
  );
}

/** The first peer whose position includes all other known ones. */
export function mostAdvanced({ engine }: ReplicaGroup, peers: readonly Peer[]): Vote | undefined {
  const known = peers.filter((each): each is Vote => each.position !== undefined);
  return known.find(({ position }) =>
    known.every((other) => engine.includes(position, other.position)),
  );
}

const FORKED =
  "a copy was promoted by hand or overwritten with a backup, so its commits may differ from those of the others";

/** A copy that was promoted by hand has raised the floor to its own timeline, which no other copy can reach. */
export function isHeldForFork({ engine, record }: ReplicaGroup): boolean {
  return record.floor !== undefined && engine.timelineOf(record.floor) > record.timeline;
}

/** Why an election would fail; undefined if it may succeed. This is a prediction, and proves nothing. */
export function electionObstacle(group: ReplicaGroup): string | undefined {
  const { record } = group;
  if (group.isOutdated)
    return "after a forced takeover or recovery, the record of the database may be outdated";
  const isAwaited = (peer: Peer): boolean =>
    willVote(peer) && !(record.state === "election" && isInPhase(group, peer, "voted"));
  const primary = holderOf(group, record.primary);
  if (isHeldForFork(group) && primary.phase !== "primary") return FORKED;
  if (winningVote(group) !== undefined || isAwaited(primary)) return undefined;
  const lost = `the last primary ${absence(group, primary)}, and`;
  if (record.floor === undefined) return `${lost} no replica had caught up with it`;
  if (mayBeShutDown(group))
    return `${lost} it may have been shut down with commits that no replica received`;
  const members = record.members.map((each) => holderOf(group, each));
  const missing = members.find((each) => !willVote(each));
  if (missing !== undefined && record.mode === "sync")
    return `${lost} the synchronous replica ${absence(group, missing)}`;
  if (record.state === "open" || members.some(isAwaited) || awaitedAppliers(group).length > 0)
    return undefined;
  return `${lost} no replica has received all of its ${group.engine.logName}`;
}

function absence({ engine }: ReplicaGroup, { name, phase, backlog }: Peer): string {
  if (backlog === "failed")
    return `${name} cannot apply the ${engine.logName} that it has received`;
  const states: Partial<Record<Peer["phase"], string>> = {
    offline: "is unreachable",
    replaced: "no longer has its data",
    forked: "was promoted by hand or overwritten with a backup",
    starting: "is not ready yet",
    voted: `has lost ${engine.logName}`,
  };
  return `${name} ${states[phase] ?? "is not running"}`;
}

export function obstacleProblem(
  group: ReplicaGroup,
  resource: string,
  obstacle: string,
): AgentMessage {
  if (obstacle === FORKED)
    return agentMessage(
      "COPY_DIVERGED",
      `no node is promoted, because ${obstacle}`,
      `name the node whose data to keep: paceline resource choose-data ${resource} NODE --accept-loss`,
    );
  const { primary, members } = group.record;
  const starting = [primary, ...members]
    .map((each) => holderOf(group, each))
    .find(({ phase }) => phase === "starting");
  if (starting)
    return agentMessage(
      "ELECTION_WAITS",
      `no node is promoted yet, because the server on ${starting.name} is still starting`,
    );
  const advised = mostAdvanced(group, group.peers.filter(canVote))?.name ?? "NODE";
  return agentMessage(
    group.isOutdated ? "RECORD_OUTDATED" : "LOSS_POSSIBLE",
    `no node is promoted, because confirmed commits could be lost: ${obstacle}`,
    `bring the missing node or data back, or accept the loss: paceline resource choose-data ${resource} ${advised} --accept-loss`,
  );
}
