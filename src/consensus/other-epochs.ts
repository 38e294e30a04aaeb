import { considerElection, refusePreVote } from "./election.ts";
import { compareEpochs, forkPosition, takeoversSince } from "./epoch.ts";
import { reaches } from "./lost-state.ts";
import { entryRemoval } from "./raft-codec.ts";
import type { RaftCore } from "./raft-core.ts";
import type { RaftMessage, Snapshot } from "./raft-types.ts";
import { askForSnapshot, restoreSnapshot } from "./replication.ts";

/** Handles a message from a node of another epoch (`takeover.ts`). Returns false for all others. */
export function onOtherEpoch(core: RaftCore, from: string, m: RaftMessage): boolean {
  const order = compareEpochs(core.founding, m.founding);
  if (order === "same") return false;
  if (order === "conflict") {
    core.lost.conflicting.set(from, m.founding);
    const message = `${from} has a different history of this cluster (${m.founding}): see \`paceline status\``;
    core.noteOnce("error", "foreign-founding", from, message);
  } else core.lost.conflicting.delete(from);
  if (order === "newer") {
    sendEpoch(core, from);
    return true;
  }
  core.boot.isOverruled = true;
  if (order === "older" && m.kind === "epoch") yieldTo(core, from, m.snapshot);
  // The refusal tells the sender this node's epoch.
  else if (!m.kind.endsWith("-reply")) refusePreVote(core, from);
  return true;
}

/** Any node may send it, since a snapshot is committed. An election may need the peer's vote. */
function sendEpoch(core: RaftCore, to: string): void {
  const { snapshot } = core.log;
  if (snapshot?.founding !== core.founding) askForSnapshot(core);
  else core.promise(to, { kind: "epoch", term: core.term, snapshot });
}

/** Replaces the whole log, committed entries included, in a single write. */
function yieldTo(core: RaftCore, peer: string, snapshot: Snapshot): void {
  const since = takeoversSince(core.founding, snapshot.founding);
  const fork = forkPosition(since[0] ?? "");
  const lastChange = core.lost.lastChange ?? core.log;
  const hasDiverged = fork === undefined || !reaches(fork, lastChange);
  // A log that has lost its last change cannot vouch for the agents' records since the fork.
  const takeovers = reaches(core.log, lastChange) ? since : [];
  core.becomeFollower(Math.max(core.term, snapshot.term), undefined);
  const entries = core.log.clear();
  core.emit({ kind: "yielded", peer, takeovers, hasDiverged, entries, data: snapshot.data });
  core.note(
    "warn",
    "yielded",
    `the side of ${peer} has taken over: this node continues with its state`,
  );
  for (const { index } of entries) core.write(entryRemoval(index));
  core.durableIndex = 0;
  core.loadedUntil = 0;
  core.late = { after: 0, until: 0 };
  core.inSync = false;
  core.isCurrent = false;
  core.lost.conflicting.clear();
  restoreSnapshot(core, snapshot);
  considerElection(core);
}
