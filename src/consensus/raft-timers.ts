import { onElectionTimer, onLeaderLost } from "./election.ts";
import { onHeartbeatTimer, onLeaseTimer, onPeersChanged, onTransferTimer } from "./leadership.ts";
import { haveLeft } from "./leaving.ts";
import { onSurveyTimer } from "./lost-voters.ts";
import type { RaftCore } from "./raft-core.ts";
import type { RaftTimer } from "./raft-types.ts";

export function onTimer(core: RaftCore, timer: RaftTimer): void {
  if (timer === "election") onElectionTimer(core);
  else if (timer === "heartbeat") onHeartbeatTimer(core);
  else if (timer === "lease") onLeaseTimer(core);
  else if (timer === "survey") onSurveyTimer(core);
  else if (timer === "window") onPeersChanged(core);
  else if (timer === "transfer") onTransferTimer(core);
  else if (timer === "leave") haveLeft(core);
  else if (timer === "commit-flush") {
    if (core.savedCommit < core.commit) core.touchHard();
  } else if (timer === "silence") {
    if (core.role !== "follower") return;
    core.note("warn", "leader-silent", `${core.leader} is alive but has stopped acting as DC`);
    onLeaderLost(core);
  }
}
