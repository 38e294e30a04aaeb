import { epochAfter, takeoverId } from "./epoch.ts";
import { RECOVERY_TERMS } from "./lost-state.ts";
import type { RaftCore } from "./raft-core.ts";
import type { AwaitedPeers } from "./raft-types.ts";
import { askForSnapshot, setCommit } from "./replication.ts";
import { isQuorum, onlyVoter, type VoterSet, votersOf } from "./voters.ts";

/*
 * Forced takeovers. An operator's confirmation lets half of the votes continue, although the other
 * half may have committed entries alone. Raft cannot merge the two logs, and cannot even tell them
 * apart, since both sides use the same terms.
 *
 * 1. A takeover therefore starts a unique epoch (`epoch.ts`). Its first entry is committed by the
 *    operator's decision, not by a quorum.
 * 2. Nodes of different epochs neither vote for nor replicate to each other.
 * 3. A node of an older epoch replaces its log by a snapshot of the newer one (`other-epochs.ts`).
 * 4. If neither epoch is newer, both sides were forced. They keep their logs until an operator chooses
 *    one, which starts an epoch that is newer than both.
 * 5. `cluster recover` forces a side of any size. The survivor with the best log takes over alone.
 */

/** Whether other nodes may have committed entries that this node lacks. */
export function mayBeOutdated(core: RaftCore): boolean {
  return !core.inSync || core.options.takeovers?.mayBeExcluded() === true;
}

/** The peers without which this node cannot lead, although its votes would suffice. */
export function awaitedPeers(core: RaftCore): AwaitedPeers {
  const nodes = core.boot.awaited();
  if (nodes.length > 0) {
    return { nodes, mayFence: core.rules.afterBoot === "fence" && !core.boot.isOverruled };
  }
  // Dismissals do not count until this node has caught up (rule 6 b in `raft.ts`).
  const dismissed = new Set(core.dismissed.keys());
  const isStuck =
    dismissed.size > 0 &&
    !core.inSync &&
    !core.muted &&
    isQuorum(core.voters, new Set([core.self]), dismissed) &&
    !core.hasLiveQuorum();
  return { nodes: isStuck ? [...dismissed].sort() : [], mayFence: false };
}

/** Makes this node the only voter, if it is alone and has been forced to continue. Returns whether it did. */
export function takeOverAlone(core: RaftCore): boolean {
  const { self, rules, boot } = core;
  if (core.options.takeovers === undefined || core.role === "leader") return false;
  if (core.dismissed.size === 0 || core.log.lastIndex === 0 || core.leaving || !core.isFit)
    return false;
  if (rules.nodes.some(({ name, votes }) => votes > 0 && core.isAlive(name))) return false;
  const alone = new Set([self]);
  const isForced = isQuorum(core.voters, alone, new Set())
    ? boot.unheard().length > 0
    : [core.voters, votersOf(rules)].some((voters) => needsConfirmation(core, voters, alone));
  if (!isForced) return false;
  core.becomeFollower(core.term + RECOVERY_TERMS, undefined);
  takeOver(core, onlyVoter(core.voters, self, core.disk));
  return true;
}

/** Starts an epoch for a leader that several nodes have elected after they were forced to continue. */
export function takeOverTogether(core: RaftCore): void {
  if (core.options.takeovers === undefined || core.log.lastIndex === 0) return;
  const isConfirmed = mayBeOutdated(core) && needsConfirmation(core, core.voters, core.granted);
  if (isConfirmed || core.boot.unheard().length > 0) takeOver(core, core.voters);
}

/** After `node recover`, a leader's log may be as outdated as after a takeover. No node is expected to yield. */
export function recordAcceptedLoss(core: RaftCore): void {
  if (!core.lost.mayLackChange() || core.options.takeovers === undefined) return;
  recordOutdated(core, takeoverId(core.self, core.options.incarnation, core.term));
}

function recordOutdated(core: RaftCore, id: string): void {
  for (const command of core.options.takeovers?.whenOutdated(id, core.log.entries) ?? []) {
    core.appendOwn({ kind: "command", command });
  }
}

function confirmedOff({ dismissed }: RaftCore): string[] {
  return [...dismissed].flatMap(([name, why]) => (why === "operator" ? name : []));
}

/** Whether the nodes are a quorum only because of an operator's confirmation. */
function needsConfirmation(core: RaftCore, voters: VoterSet, nodes: ReadonlySet<string>): boolean {
  const absent = core.absentees();
  const confirmed = confirmedOff(core);
  const proven = new Set([...absent].filter((name) => !confirmed.includes(name)));
  return isQuorum(voters, nodes, absent) && !isQuorum(voters, nodes, proven);
}

function takeOver(core: RaftCore, voters: VoterSet): void {
  const { self, options, log } = core;
  const { founding } = log.latestVoters();
  const id = takeoverId(self, options.incarnation, core.term, log);
  // `wait-for-all: false` asks for an unattended start, and accepts this risk in advance.
  const isUnattended = core.rules.afterBoot === "fence" && confirmedOff(core).length === 0;
  if (mayBeOutdated(core) && !isUnattended) recordOutdated(core, id);
  commitEpoch(core, voters, epochAfter([founding], id));
}

/** Rule 4. The caller has checked that all voters are present. */
export function chooseOwnState(core: RaftCore): void {
  if (core.founding === "" || core.leaving) return;
  core.becomeFollower(core.term + RECOVERY_TERMS, undefined);
  const id = takeoverId(core.self, core.options.incarnation, core.term);
  const epoch = epochAfter([core.founding, ...core.lost.conflicting.values()], id);
  core.lost.conflicting.clear();
  commitEpoch(core, onlyVoter(core.voters, core.self, core.disk), epoch);
}

/** Rule 5. The caller has checked that this node has a vote, and the best log of a side without quorum. */
export function recoverAlone(core: RaftCore): void {
  const { self, options, log, founding } = core;
  if (founding === "" || core.leaving) return;
  core.becomeFollower(core.term, undefined);
  core.lost.accept();
  const id = takeoverId(self, options.incarnation, core.term, log);
  // No single node that yields knows the latest records, so the marks name no takeover of the epoch.
  recordOutdated(core, takeoverId(self, options.incarnation, core.term));
  commitEpoch(core, onlyVoter(core.voters, self, core.disk), epochAfter([founding], id));
}

function commitEpoch(core: RaftCore, voters: VoterSet, founding: string): void {
  const message = `${core.self} takes over with its own state: changes that only other nodes have are not in force`;
  core.note("warn", "forced-takeover", message, { epoch: founding });
  core.boot.end();
  setCommit(core, core.appendOwn({ kind: "voters", voters, founding }).index);
  core.touchHard();
  askForSnapshot(core);
}
