import {
  considerElection,
  onLeaderLost,
  onPreVote,
  onPreVoteReply,
  onVote,
  onVoteReply,
  startVote,
} from "./election.ts";
import { continueTransfer } from "./leadership.ts";
import { onOtherEpoch } from "./other-epochs.ts";
import type { RaftCore } from "./raft-core.ts";
import type { RaftMessage } from "./raft-types.ts";
import { onAppend, onAppendReply, onSnapshot } from "./replication.ts";

/** Handles a message from a peer. */
export function onMessage(core: RaftCore, from: string, incarnation: number, m: RaftMessage): void {
  const known = core.alive.get(from)?.incarnation;
  if (core.muted || from === core.self || core.dismissed.has(from)) return;
  if (known !== undefined && known !== incarnation) return;
  if (m.kind === "append" || m.kind === "snapshot") core.lost.reported.clear();
  if (onOtherEpoch(core, from, m) || m.kind === "epoch") return;
  if (m.founding !== "") core.lost.founded.add(from);
  if (m.kind === "pre-vote") onPreVote(core, from, m);
  else if (m.kind === "pre-vote-reply") onPreVoteReply(core, from, m);
  else if (m.kind === "vote") onVote(core, from, m);
  else if (m.kind === "vote-reply") onVoteReply(core, from, m);
  else onOtherMessage(core, from, m);
}

function onOtherMessage(
  core: RaftCore,
  from: string,
  m: Exclude<RaftMessage, { kind: "pre-vote" | "pre-vote-reply" | "vote" | "vote-reply" }>,
): void {
  const fromLeader = m.kind === "append" || m.kind === "snapshot";
  if (m.term < core.term) {
    // The reply's higher term makes an old leader step down.
    const { term, disk } = core;
    if (fromLeader) {
      core.send(from, { kind: "append-reply", term, ok: false, match: 0, disk, echo: m.sentAt });
    }
    return;
  }
  if (fromLeader) {
    if (core.role === "leader" && m.term === core.term) {
      core.lost.conflicting.set(from, core.founding);
      core.note("error", "two-leaders", `${from} and this node are both the DC of term ${m.term}`);
      return;
    }
    core.becomeFollower(m.term, from);
    core.deferredPreVote = undefined;
    if (m.kind === "append") onAppend(core, from, m);
    else onSnapshot(core, from, m);
    return;
  }
  if (m.term > core.term) {
    core.becomeFollower(m.term, undefined);
    considerElection(core);
  } else if (m.kind === "append-reply") {
    onAppendReply(core, from, m);
    continueTransfer(core);
  } else if (m.kind === "stepped-down" && core.leader === from) {
    core.resigned = from;
    onLeaderLost(core);
  } else if (m.kind === "stand-now" && core.leader === from && core.canStand) startVote(core, true);
}
