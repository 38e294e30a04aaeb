import type { Machine } from "../core/machine.ts";
import type { Instant } from "../core/units.ts";
import { considerElection, onLeaderLost, onOwnVoteStored, surveyAfterBoot } from "./election.ts";
import { checkReady, leaseEnd, onPeersChanged, startTransfer, stepDown } from "./leadership.ts";
import { checkLeft, startLeaving } from "./leaving.ts";
import { armSurvey } from "./lost-voters.ts";
import { RaftCore } from "./raft-core.ts";
import { onMessage } from "./raft-messages.ts";
import { onTimer } from "./raft-timers.ts";
import type {
  AwaitedPeers,
  Command,
  DismissReason,
  Entry,
  LoadedRaft,
  Peer,
  RaftInput,
  RaftOptions,
  RaftOutput,
  RaftRole,
  SurvivingLog,
} from "./raft-types.ts";
import {
  advanceCommit,
  applyCommitted,
  broadcast,
  onSnapshotTaken,
  progressOf,
  replicateTo,
  stalledPeers,
} from "./replication.ts";
import {
  awaitedPeers,
  chooseOwnState,
  mayBeOutdated,
  recoverAlone,
  takeOverAlone,
} from "./takeover.ts";
import { possibleElectorate } from "./voter-changes.ts";
import type { VoterSet } from "./voters.ts";

/**
 * The election of the DC and the replication of the CIB: Raft (Ongaro's thesis), with pre-vote,
 * snapshots, single-voter changes, leadership transfer and a lease.
 *
 *     follower ──leader lost, quorum alive──► pre-candidate ──quorum would vote──► candidate
 *        ▲  ▲                                      │ refused, timed out              │ quorum voted,
 *        │  └──────────────────────────────────────┴─────────────◄───────────────────┤ own vote stored
 *        └── higher term, quorum lost, lease over, storage trouble ── leader ◄───────┘
 *
 * 1. The failure detector starts elections (`peers` inputs); timers only retry. See `election.ts`.
 * 2. Promises (a vote, an acknowledgement) leave in `whenDurable` of the write that they depend on.
 *    Requests leave at once: the candidate's own vote and the leader's own log count when stored.
 *    So a takeover costs a pre-vote, a vote and an append: two sequential fsyncs, on the voter's
 *    side, while the candidate's run beside them.
 * 3. A leader is *ready* once an entry of its term is committed. Only then may it act as DC.
 * 4. A leader whose living peers are not a quorum steps down at once; so does one that no quorum
 *    acknowledged within the lease. A follower votes against a leader only after its own failure
 *    detector lost it, which takes at least as long as the lease, counted from a later moment.
 * 5. Votes count by disk: see `voters.ts`. A node without the state it had (new, or lost disk)
 *    follows, and counts once the leader has admitted its disk. Limits: while a cluster is being
 *    founded (no committed entry yet) disks are not told apart, so a disk must not be lost between a
 *    node's first vote and its admission; and a majority with empty directories that hears no
 *    other node founds a new cluster (see `lost-state.ts`). Every message carries the founding's id,
 *    so survivors of the old cluster refuse the new one and say so instead of mixing both.
 * 6. **Dismissed peers.** With exactly half of the votes alive (two nodes, one left) a majority is
 *    out of reach. Half is enough if every other voter is *dismissed*: certain not to act, because
 *    fencing is confirmed, it left cleanly, an exclusive tie-breaker refused it, or an operator
 *    confirmed it. Why that is safe:
 *    a. Half of the votes intersects every majority, so with a majority's commits the usual vote
 *       check (log at least as complete) finds them.
 *    b. It does not intersect the other half, which may have led alone while *we* were dismissed.
 *       Then we were fenced, had left or were refused; so since then we have restarted, are mute,
 *       or were told. Hence dismissals count only while `inSync`: not after a start (or a refusal)
 *       until a leader that counts us as a voter has brought us up to its commit index, or we have
 *       been elected. From that moment nothing is committed without us until we are dismissed.
 *       (This is `wait-for-all` for the CIB: after a cold start a lone node waits for the other.)
 *    c. Both halves cannot dismiss each other while the reasons are true: fencing has one winner,
 *       a tie-breaker too. With a tie-breaker configured, nobody may be fenced by the side that it
 *       refused or before its verdict.
 *    d. The first thing a leader does that needs a dismissal is to take the dismissed voters'
 *       weight to 0 by a committed entry. From then on the log itself says who counts: this node
 *       may restart its daemon and lead (for a boot, see `boot-wait.ts`), the
 *       other cannot lead without it. When the other is back and
 *       has caught up its votes are restored.
 *    e. A living voter that says it lost its disk counts as absent in the same way, `inSync` or not:
 *       the old disk can never vote again, and the node is on our side. (If that disk alone held a
 *       user's change, an operator must accept the loss.)
 *    f. This holds for committed voter sets only. Half of a set that only this node knows may be
 *       a minority of the set that the others use.
 *    A dismissal ends when the node is seen again (`peers` with it after one without it, or with a
 *    new incarnation). An operator's confirmation skips `inSync`: the operator accepts that commits
 *    known only to the dismissed node are lost. That starts a new epoch: see `takeover.ts`.
 * 7. `no-quorum-policy: ignore` is not handled here: without a quorum nobody leads, and
 *    `actingCoordinator` names the coordinator of that partition.
 */
export class Raft implements Machine<RaftInput, RaftOutput> {
  readonly #core: RaftCore;
  #started = false;

  constructor(options: RaftOptions, loaded: LoadedRaft) {
    this.#core = new RaftCore(options, loaded);
  }

  nextDeadline(): Instant | undefined {
    return this.#core.timers.next();
  }

  step(now: Instant, input: RaftInput): readonly RaftOutput[] {
    const core = this.#core;
    core.now = now;
    if (!this.#started) this.#start();
    for (const timer of core.timers.takeExpired(now)) onTimer(core, timer);
    const wasWaiting = this.isWaitingAfterBoot;
    this.#handle(input);
    const hasTakenOver = takeOverAlone(core);
    if (hasTakenOver || wasWaiting !== this.isWaitingAfterBoot) considerElection(core);
    surveyAfterBoot(core);
    checkReady(core);
    checkLeft(core);
    armSurvey(core);
    return core.finish();
  }

  get role(): RaftRole {
    return this.#core.role;
  }

  get term(): number {
    return this.#core.term;
  }

  get leader(): string | undefined {
    return this.#core.leader;
  }

  /** A leader refuses proposals during a transfer. */
  get isTransferring(): boolean {
    return this.#core.transferTo !== undefined;
  }

  get voters(): VoterSet {
    return this.#core.voters;
  }

  get commitIndex(): number {
    return this.#core.commit;
  }

  get lastIndex(): number {
    return this.#core.log.lastIndex;
  }

  /** Id of the founding this node belongs to; "" before its first commit. */
  get founding(): string {
    return this.#core.founding;
  }

  /** Leader with a committed entry of its term, and its lease not over at `now`. */
  isReady(now: Instant): boolean {
    const core = this.#core;
    return core.role === "leader" && core.ready && leaseEnd(core) > now;
  }

  /** Whether the live nodes could elect a leader and commit. */
  hasLiveQuorum(): boolean {
    return this.#core.hasLiveQuorum();
  }

  /** Nodes whose votes do not count at present although the definition gives them some. */
  excused(): readonly string[] {
    const { rules, voters } = this.#core;
    const counting = new Set(voters.filter((v) => v.weight > 0).map((v) => v.name));
    return rules.nodes.filter((n) => n.votes > 0 && !counting.has(n.name)).map((n) => n.name);
  }

  get lost(): Pick<RaftCore["lost"], "isLost" | "required" | "peers" | "conflicting"> {
    return this.#core.lost;
  }

  /** See `possibleElectorate`. */
  electorate(): readonly string[] | undefined {
    return possibleElectorate(this.#core);
  }

  /** This node's log is known to hold every committed entry, so it may lead by dismissing others. */
  get inSync(): boolean {
    return this.#core.inSync && this.#core.canStand;
  }

  /**
   * Since its start, this node has caught up with a ready leader. Until then, its applied state may be older
   * than it was in an earlier incarnation.
   */
  get isCurrent(): boolean {
    return this.#core.isCurrent;
  }

  /** `isCurrent`, and a restart would not return to an earlier epoch. */
  get isDurablyCurrent(): boolean {
    return this.#core.isCurrent && this.#core.durableIndex >= this.#core.commit;
  }

  get isWaitingAfterBoot(): boolean {
    return this.#core.boot.awaited().length > 0;
  }

  get mayBeOutdated(): boolean {
    return mayBeOutdated(this.#core);
  }

  /** The entries after the snapshot, committed or not. */
  get entries(): readonly Entry[] {
    return this.#core.log.entries;
  }

  /** This node is not leaving, and can write its state. */
  get canContinue(): boolean {
    return !this.#core.leaving && !this.#core.storageTrouble;
  }

  survivingLog(): SurvivingLog {
    const { founding, log } = this.#core;
    return { epoch: founding, lastIndex: log.lastIndex, lastTerm: log.lastTerm };
  }

  awaited(): AwaitedPeers {
    return awaitedPeers(this.#core);
  }

  stalledPeers(now: Instant): string[] {
    return stalledPeers(this.#core, now);
  }

  /** Restores the stored snapshot, then applies the entries known to be committed. */
  #start(): void {
    this.#started = true;
    const { snapshot } = this.#core.log;
    if (snapshot !== undefined) {
      this.#core.emit({ kind: "restore", index: snapshot.index, data: snapshot.data });
    }
    applyCommitted(this.#core);
    this.#core.emitRole();
    this.#core.emit({ kind: "voters", voters: this.#core.voters });
    considerElection(this.#core);
  }

  #handle(input: RaftInput): void {
    const core = this.#core;
    switch (input.kind) {
      case "tick":
        return;
      case "message":
        onMessage(core, input.from, input.incarnation, input.body);
        return;
      case "peers":
        this.#onPeers(input.alive);
        return;
      case "stored":
        if (core.storageTrouble) {
          core.storageTrouble = false;
          considerElection(core);
        }
        if (core.stored(input.id).ownVote) onOwnVoteStored(core);
        advanceCommit(core);
        return;
      case "propose":
        this.#propose(input.id, input.command);
        return;
      case "snapshot-taken":
        onSnapshotTaken(core, input.index, input.data);
        return;
      default:
        this.#onControl(input);
    }
  }

  /** Rarer inputs, from the operator, the definition, fencing and storage. */
  #onControl(
    input: Exclude<RaftInput, { kind: "message" | "peers" | "propose" | "stored" }>,
  ): void {
    const core = this.#core;
    if (input.kind === "rules") {
      core.rules = input.rules;
      onPeersChanged(core);
    } else if (input.kind === "priority") core.priority = input.priority;
    else if (input.kind === "peer-dismissed") this.#onDismissed(input.node, input.why);
    else if (input.kind === "tie-break-refused" || input.kind === "may-be-dismissed") {
      if (core.role !== "leader") core.inSync = false;
      core.boot.isOverruled = true;
      onPeersChanged(core);
      considerElection(core);
    } else if (input.kind === "tie-break-kept") {
      if (!core.boot.isOverruled) core.boot.end();
    } else if (input.kind === "choose-state") {
      chooseOwnState(core);
      considerElection(core);
    } else if (input.kind === "recover") {
      recoverAlone(core);
      considerElection(core);
    } else if (input.kind === "heard-by") {
      const progress = core.progress.get(input.node);
      if (progress !== undefined) progress.ackAt = Math.max(progress.ackAt, input.at);
    } else if (input.kind === "storage-trouble") {
      core.storageTrouble = input.on;
      if (input.on) stepDown(core, `it cannot write its state: ${input.message}`);
      considerElection(core);
    } else if (input.kind === "accept-loss") {
      core.lost.accept();
      core.boot.end();
      considerElection(core);
    } else if (input.kind === "admit") {
      core.admitted = input.names === undefined ? undefined : new Set(input.names);
    } else if (input.kind === "term-seen") {
      if (input.term > core.term) core.becomeFollower(input.term, undefined);
      considerElection(core);
    } else if (input.kind === "transfer") startTransfer(core, input.to);
    else if (input.kind === "leave") startLeaving(core);
  }

  #propose(id: string, command: Command): void {
    const core = this.#core;
    if (core.role !== "leader") core.refuseProposal(id, "not-leader");
    else if (!core.ready || core.transferTo !== undefined) core.refuseProposal(id, "not-ready");
    else if (core.proposals.size >= core.options.maxProposals) core.refuseProposal(id, "too-many");
    else {
      const entry = core.appendOwn({ kind: "command", command });
      core.proposals.set(entry.index, { id, term: entry.term });
      broadcast(core);
    }
  }

  #onDismissed(node: string, why: DismissReason): void {
    const core = this.#core;
    if (node === core.self) return;
    core.dismissed.set(node, why);
    core.note("debug", "peer-dismissed", `${node} counts as absent: ${why}`);
    if (core.role === "leader") {
      onPeersChanged(core);
      advanceCommit(core);
    } else if (core.leader === node) onLeaderLost(core);
    else considerElection(core);
  }

  #onPeers(alive: readonly Peer[]): void {
    const core = this.#core;
    const before = core.alive;
    core.alive = new Map(alive.map((peer) => [peer.name, peer]));
    core.alive.delete(core.self);
    const isSame = (name: string) => {
      const now = core.alive.get(name);
      return now !== undefined && before.get(name)?.incarnation === now.incarnation;
    };
    for (const name of [...core.seenDisks.keys()]) if (!isSame(name)) core.seenDisks.delete(name);
    for (const name of before.keys()) if (!isSame(name)) core.boot.answered.delete(name);
    for (const name of [...core.earlyGrants.keys()]) {
      if (!isSame(name) && before.has(name)) core.earlyGrants.delete(name);
    }
    const arrived = [...core.alive.keys()].filter((name) => !isSame(name)).sort();
    if (arrived.length > 0 || before.size !== core.alive.size) core.lost.peersChanged(isSame);
    for (const name of arrived) core.dismissed.delete(name);
    if (core.role === "leader") {
      onPeersChanged(core);
      for (const name of arrived) this.#greet(name);
    } else if (core.leader !== undefined && !isSame(core.leader) && before.has(core.leader)) {
      onLeaderLost(core);
    } else considerElection(core);
  }

  /** Restarts replication to a replica that has appeared. Its channel is new, so nothing is in flight. */
  #greet(name: string): void {
    const core = this.#core;
    if (core.role !== "leader" || !core.replicas().includes(name)) return;
    const progress = progressOf(core, name);
    progress.snapshotAt = undefined;
    progress.unansweredSince = undefined;
    progress.wentBack = false;
    progress.next = (progress.match > 0 ? progress.match : core.log.lastIndex) + 1;
    replicateTo(core, name);
  }
}
