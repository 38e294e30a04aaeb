import { type NoteLevel, note } from "../core/note.ts";
import { Timers } from "../core/timers.ts";
import type { Instant } from "../core/units.ts";
import { compareRank } from "./acting-coordinator.ts";
import { BootWait } from "./boot-wait.ts";
import { LostState } from "./lost-state.ts";
import { Outbox } from "./outbox.ts";
import type { Progress } from "./progress.ts";
import { entryWrite, hardWrite } from "./raft-codec.ts";
import { RaftLog } from "./raft-log.ts";
import type {
  DismissReason,
  EarlyGrant,
  Entry,
  EntryBody,
  LoadedRaft,
  Peer,
  ProposalFailure,
  RaftMessage,
  RaftMessageBody,
  RaftOptions,
  RaftOutput,
  RaftRole,
  RaftTimer,
  Write,
} from "./raft-types.ts";
import {
  ABSENT_VOTES,
  FEW_VOTERS,
  findVoter,
  isQuorum,
  type VoterSet,
  votersOf,
} from "./voters.ts";

/**
 * The state of one replica and the operations that all parts of the machine share. Outputs and writes are
 * collected during a step; `finish` turns the writes into one persist.
 */
export class RaftCore {
  readonly options: RaftOptions;
  readonly self: string;
  /** Id of the state directory. */
  disk: string;
  readonly log: RaftLog;
  readonly timers = new Timers<RaftTimer>();
  readonly lost: LostState;
  readonly boot: BootWait;

  now: Instant = 0;
  role: RaftRole = "follower";
  term: number;
  vote: string | undefined;
  leader: string | undefined;
  commit: number;
  applied: number;
  /** The commit index in the last hard state written. */
  savedCommit: number;
  rules: RaftOptions["rules"];
  priority: number;

  alive = new Map<string, Peer>();
  /** See rule 6 in `raft.ts`. */
  readonly dismissed = new Map<string, DismissReason>();
  /** Which disk each living peer answered from last. */
  readonly seenDisks = new Map<string, string>();
  inSync = false;
  /** See `Raft.isCurrent`. */
  isCurrent = false;
  /** Entries up to this one are from an earlier run of the daemon. */
  loadedUntil: number;
  /** The range (`after`, `until`] of entries that were already committed when they arrived. */
  late = { after: 0, until: 0 };
  /** The nodes that may regain their votes; undefined means all. */
  admitted: ReadonlySet<string> | undefined;
  muted = false;
  storageTrouble = false;
  leaving = false;

  /** The voters that have granted this candidate's request. */
  readonly granted = new Set<string>();
  readonly grantDisks = new Map<string, string>();
  readonly earlyGrants = new Map<string, EarlyGrant>();
  /** A pre-vote refused only because the leader seemed alive: answered when it is lost. */
  deferredPreVote: { readonly from: string; readonly term: number } | undefined;

  /** A leader that stepped down. One election skips it; retries must not, or two voters would share a rank. */
  resigned: string | undefined;

  /** Leader only. */
  readonly progress = new Map<string, Progress>();
  readonly proposals = new Map<number, { readonly id: string; readonly term: number }>();
  readonly lostSince = new Map<string, Instant>();
  ready = false;
  termStart = 0;
  transferTo: string | undefined;

  durableIndex: number;
  snapshotAsked = false;
  /** The term in which this node last yielded to another candidate. */
  gaveWayIn = 0;
  /** The number of elections that this node has stood or voted in since it last had a leader. */
  elections = 0;

  readonly #outbox = new Outbox();
  readonly #noted = new Set<string>();
  #hardDirty = false;
  #votedNow: number | undefined;
  #toldVoters: VoterSet;

  constructor(options: RaftOptions, loaded: LoadedRaft) {
    this.options = options;
    this.self = options.self;
    this.rules = options.rules;
    this.priority = options.priority;
    this.term = loaded.hard?.term ?? 0;
    this.vote = loaded.hard?.vote;
    this.disk = loaded.hard?.disk ?? `${options.self}:${options.incarnation}`;
    this.log = new RaftLog(loaded.snapshot, loaded.entries, votersOf(options.rules));
    const base = this.log.baseIndex;
    this.commit = Math.min(Math.max(loaded.hard?.commit ?? 0, base), this.log.lastIndex);
    this.savedCommit = this.commit;
    this.applied = base;
    this.durableIndex = this.log.lastIndex;
    this.loadedUntil = this.log.lastIndex;
    this.#toldVoters = this.voters;
    this.#hardDirty = loaded.hard === undefined;
    this.lost = new LostState(this, loaded.lastChange);
    this.boot = new BootWait(this, options.hasBooted === true);
  }

  // --- The cluster.

  get voters(): VoterSet {
    return this.log.latestVoters().voters;
  }

  /** The epoch that this replica certainly belongs to; "" before anything is committed. */
  get founding(): string {
    return this.commit > 0 ? this.log.latestVoters().founding : "";
  }

  /** Whether a vote or acknowledgement of that node from that disk counts. */
  countsFrom(name: string, disk: string | undefined): boolean {
    const voter = findVoter(this.voters, name);
    if (voter === undefined || voter.weight === 0 || disk === undefined) return false;
    return voter.disk === "" || voter.disk === disk;
  }

  /** Whether this node could lead if it had the votes. */
  get isFit(): boolean {
    if (this.muted || this.storageTrouble || this.lost.required !== undefined) return false;
    return this.boot.awaited().length === 0;
  }

  /**
   * A voter may stand. So may a node that lost its vote by an entry not known to be committed (thesis
   * §4.2.2): if the leader has lost that entry, no other log can win against this one. Such a candidate does
   * not count its own vote.
   */
  get canStand(): boolean {
    if (!this.isFit) return false;
    if (this.countsFrom(this.self, this.disk)) return true;
    const own = findVoter(this.log.votersAt(this.commit).voters, this.self);
    return (own?.weight ?? 0) > 0 && (own?.disk === "" || own?.disk === this.disk);
  }

  /** The voters whose absence lets exactly half of the votes be a quorum (rule 6 in `raft.ts`). */
  absentees(lost = this.lost.peers()): ReadonlySet<string> {
    const names = new Set(lost);
    for (const [name, why] of this.dismissed) {
      if (this.inSync || why === "operator") names.add(name);
    }
    return names;
  }

  /**
   * Half of a voter set shares no voter with a majority of the set before it. So where dismissals are
   * needed, and the newest set is not known to be committed, the last committed one must agree too.
   */
  isQuorumOf(counted: ReadonlySet<string>, lost = this.lost.peers()): boolean {
    const absent = this.absentees(lost);
    const suffices = (voters: VoterSet): boolean =>
      isQuorum(voters, counted, absent) || this.lost.areAllIntact(voters, counted, lost);
    if (!suffices(this.voters)) return false;
    if (this.log.latestVoters().index <= this.commit) return true;
    const committed = this.log.votersAt(this.commit).voters;
    return isQuorum(this.voters, counted, new Set()) || suffices(committed);
  }

  /** Whether the nodes alive could elect and commit. */
  hasLiveQuorum(): boolean {
    const counted = new Set<string>();
    if (this.countsFrom(this.self, this.disk)) counted.add(this.self);
    for (const name of this.alive.keys()) {
      if (!this.dismissed.has(name) && !this.hasLostDisk(name)) counted.add(name);
    }
    return this.isQuorumOf(counted);
  }

  /** Whether a live voter answers from a disk other than the admitted one. */
  hasLostDisk(name: string): boolean {
    const admitted = findVoter(this.voters, name)?.disk ?? "";
    const seen = this.seenDisks.get(name);
    return admitted !== "" && seen !== undefined && seen !== admitted;
  }

  learnDisk(name: string, disk: string): void {
    if (this.seenDisks.get(name) === disk) return;
    this.seenDisks.set(name, disk);
    if (!this.hasLostDisk(name)) return;
    this.note("warn", "disk-lost", `${name} has lost its state and cannot vote yet`);
  }

  hasLiveLeader(): boolean {
    if (this.leader === undefined) return false;
    return this.leader === this.self || this.isAlive(this.leader);
  }

  isAlive(name: string): boolean {
    return this.alive.has(name) && !this.dismissed.has(name);
  }

  /** Living voters, this node among them if it counts, best first. */
  electorate(): readonly string[] {
    const peers = [...this.alive.values()].filter((peer) => this.isAlive(peer.name));
    const self = { name: this.self, priority: this.priority };
    const counts = (name: string) => (findVoter(this.voters, name)?.weight ?? 0) > 0;
    return [...peers, self]
      .filter((p) => (p.name === this.self ? this.canStand : counts(p.name)))
      .sort(compareRank)
      .map((p) => p.name);
  }

  /** The voters that may lead next, in the order in which they stand. */
  candidates(): readonly string[] {
    return this.electorate().filter((name) => name !== this.resigned);
  }

  /** All replicas but this one: of the voter set and of the definition. */
  replicas(): readonly string[] {
    const names = new Set([...this.voters, ...this.rules.nodes].map((node) => node.name));
    names.delete(this.self);
    names.delete(ABSENT_VOTES);
    return [...names].sort();
  }

  // --- Outputs.

  emit(output: RaftOutput): void {
    this.#outbox.emit(output);
  }

  note(level: NoteLevel, event: string, message: string, fields?: Record<string, unknown>): void {
    this.emit(note(level, event, message, fields));
  }

  /** Logs an event only once per peer. */
  noteOnce(level: NoteLevel, event: string, peer: string, message: string): void {
    const key = `${event} ${peer}`;
    if (this.#noted.has(key)) return;
    this.#noted.add(key);
    this.note(level, event, message, { peer });
  }

  /** Sends at once. Only for messages that promise nothing. */
  send(to: string, body: RaftMessageBody): void {
    this.emit({ kind: "send", to, body: this.#addressed(body) });
  }

  /** Sends once everything known now is durable: for votes and acknowledgements. */
  promise(to: string, body: RaftMessageBody): void {
    this.#outbox.promise({ kind: "send", to, body: this.#addressed(body) });
  }

  #addressed(body: RaftMessageBody): RaftMessage {
    return { ...body, founding: this.founding } as RaftMessage;
  }

  emitRole(): void {
    const { role, term, leader, ready } = this;
    this.emit({ kind: "role", role, term, leader, ready: role === "leader" && ready });
  }

  // --- Durable state.

  write(write: Write): void {
    this.#outbox.write(write);
  }

  /** The hard state changed: it goes with this step's persist. */
  touchHard(): void {
    this.#hardDirty = true;
  }

  setTerm(term: number, vote: string | undefined): void {
    if (term > this.term) this.resigned = undefined;
    this.term = term;
    this.vote = vote;
    this.#hardDirty = true;
  }

  /** Votes for itself in the current term; counts when stored. */
  voteForSelf(): void {
    this.vote = this.self;
    this.#votedNow = this.term;
    this.#hardDirty = true;
  }

  appendOwn(body: EntryBody): Entry {
    const entry = { ...body, index: this.log.lastIndex + 1, term: this.term } as Entry;
    this.appendEntry(entry);
    return entry;
  }

  appendEntry(entry: Entry): void {
    const write = entryWrite(entry);
    this.log.append(entry, write.bytes?.length ?? 0);
    this.write(write);
    // A voter set applies at once. After a restart, a new voter is heard only if the definition that
    // names it is known to be committed, so the commit index must be stored with the set.
    if (entry.kind === "voters") this.touchHard();
  }

  /** Marks the write as done; returns whether this node's own vote in the current term is durable. */
  stored(id: number): { readonly ownVote: boolean } {
    let ownVote = false;
    for (const done of this.#outbox.stored(id)) {
      if (done.voteTerm === this.term) ownVote = true;
      // An entry that was replaced since the write is not durable yet.
      const same = this.log.termAt(done.lastIndex) === done.lastTerm;
      if (same && done.lastIndex > this.durableIndex) this.durableIndex = done.lastIndex;
    }
    return { ownVote };
  }

  /** Ends a step: one persist for all writes, with the promises that depend on it. */
  finish(): readonly RaftOutput[] {
    this.lost.record();
    if (this.#hardDirty) {
      const { term, vote, disk, commit } = this;
      this.write(hardWrite({ term, vote, disk, commit }));
      this.savedCommit = commit;
    }
    if (this.voters !== this.#toldVoters) {
      this.#toldVoters = this.voters;
      this.emit({ kind: "voters", voters: this.voters });
    }
    const { lastIndex, lastTerm } = this.log;
    const voteTerm = this.#votedNow;
    this.#hardDirty = false;
    this.#votedNow = undefined;
    return this.#outbox.flush({ lastIndex, lastTerm, voteTerm });
  }

  // --- Roles.

  /** Follows `leader` (or nobody yet) in `term`. */
  becomeFollower(term: number, leader: string | undefined): void {
    const before = `${this.role} ${this.term} ${this.leader}`;
    if (this.role === "leader") this.#abandonLeadership();
    if (term > this.term) {
      this.setTerm(term, undefined);
      this.earlyGrants.clear();
    }
    this.role = "follower";
    this.leader = leader;
    this.granted.clear();
    this.timers.clear("election");
    if (leader !== undefined) {
      this.earlyGrants.clear();
      this.resigned = undefined;
      this.elections = 0;
      // The leader of a large cluster is busier, and a successor would be too.
      const times = this.voters.length > FEW_VOTERS ? 2 : 1;
      this.timers.set("silence", this.now + times * this.options.leaderSilenceMs);
    } else this.timers.clear("silence");
    if (`follower ${term} ${leader}` !== before) this.emitRole();
  }

  #abandonLeadership(): void {
    this.ready = false;
    this.transferTo = undefined;
    this.progress.clear();
    this.lostSince.clear();
    for (const timer of ["heartbeat", "lease", "window", "transfer"] as const) {
      this.timers.clear(timer);
    }
    const waiting = [...this.proposals.values()];
    this.proposals.clear();
    // They may yet be committed by the next leader.
    for (const { id } of waiting) this.refuseProposal(id, "unknown");
  }

  refuseProposal(id: string, reason: ProposalFailure): void {
    const isOver = this.leader === this.self && (this.role !== "leader" || reason === "unknown");
    const leader = isOver ? undefined : this.leader;
    this.emit({ kind: "proposal-result", id, result: { ok: false, reason, leader } });
  }
}
