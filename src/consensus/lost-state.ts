import { lastChangeWrite } from "./raft-codec.ts";
import type { RaftLog } from "./raft-log.ts";
import {
  FIRST_POSITION,
  type LogEnd,
  type RaftOptions,
  type ReportedPosition,
  type Write,
} from "./raft-types.ts";
import { findVoter, isQuorum, type VoterSet, votersOf, weightOf } from "./voters.ts";

/** The part of `RaftCore` that recovery uses. */
interface Replica {
  readonly options: RaftOptions;
  readonly rules: RaftOptions["rules"];
  readonly self: string;
  readonly disk: string;
  readonly log: RaftLog;
  readonly term: number;
  readonly commit: number;
  readonly isCurrent: boolean;
  readonly voters: VoterSet;
  readonly seenDisks: ReadonlyMap<string, string>;
  readonly granted: ReadonlySet<string>;
  isAlive(name: string): boolean;
  hasLostDisk(name: string): boolean;
  hasLiveLeader(): boolean;
  absentees(): ReadonlySet<string>;
  setTerm(term: number, vote: undefined): void;
  becomeFollower(term: number, leader: undefined): void;
  write(write: Write): void;
}

/** Puts a recovered cluster beyond any term that an absent node may have seen. */
export const RECOVERY_TERMS = 1_000;

/** Whether a log that ends at `a` is at least as up to date as one that ends at `b` (Raft §5.4.1). */
export function reaches(a: LogEnd, b: LogEnd): boolean {
  return a.lastTerm > b.lastTerm || (a.lastTerm === b.lastTerm && a.lastIndex >= b.lastIndex);
}

/**
 * Elections after nodes have lost their stored state.
 *
 * 1. Each node stores the position of the last user change apart from its log. A node whose log does
 *    not reach that position does not stand, and votes only for a log that does.
 * 2. A node with an empty log does not found a cluster while it hears a member of an existing one.
 * 3. The intact voters together are a quorum if all other voters are alive and have lost their disks:
 *    the winner then has the best log that still exists. In an election, this requires that none of
 *    the others remembers a later position.
 * 4. An operator can accept the loss. Until the peers change, that lifts rule 1, and rule 3 does
 *    without absent voters. If the winner may lack a change, it records that (`takeover.ts`).
 */
export class LostState {
  /** Living peers that belong to a founded cluster. */
  readonly founded = new Set<string>();
  /** Living peers whose committed log contradicts this node's, with their epochs. */
  readonly conflicting = new Map<string, string>();
  /** The positions that leaderless peers have reported since this node last heard from a leader. */
  readonly reported = new Map<string, ReportedPosition>();
  readonly #core: Replica;
  #stored: LogEnd | undefined;
  #missing: LogEnd | undefined;
  #scannedAt: LogEnd | undefined;
  #isAccepted = false;

  constructor(core: Replica, stored: LogEnd | undefined) {
    this.#core = core;
    this.#stored = stored;
    if (stored === undefined || reaches(core.log, stored)) return;
    this.#missing = stored;
    // A leader of an earlier term lacks the change.
    if (stored.lastTerm > core.term) core.setTerm(stored.lastTerm, undefined);
  }

  /** This node knows from its own disk that it has lost a change. */
  get isLost(): boolean {
    return this.#missing !== undefined && !this.#isAccepted;
  }

  /** The position of the last user change, or a later one. */
  get lastChange(): LogEnd | undefined {
    return this.#stored;
  }

  /** The position beyond this node's own log that a candidate must reach (rules 1 and 2). */
  get required(): LogEnd | undefined {
    const isNew = this.#core.log.lastIndex === 0 && this.founded.size > 0;
    return this.isLost ? this.#missing : isNew ? FIRST_POSITION : undefined;
  }

  /** The voter set names this node's present disk, or none yet. */
  get isAdmitted(): boolean {
    const { voters, self, disk } = this.#core;
    return ["", disk].includes(findVoter(voters, self)?.disk ?? "");
  }

  /** The position that this node reports to candidates. */
  position(): ReportedPosition {
    const { log, commit } = this.#core;
    // No commit depends on the entries of a disk that has not been admitted.
    const lastIndex = this.isAdmitted ? log.lastIndex : commit;
    const position = this.required ?? { lastIndex, lastTerm: log.termAt(lastIndex) ?? 0 };
    return this.#isAccepted && this.#missing ? { ...position, givenUp: this.#missing } : position;
  }

  mayVoteFor(candidate: LogEnd): boolean {
    return reaches(candidate, this.required ?? this.#core.log);
  }

  /** Living peers that have lost their disks. */
  peers(): string[] {
    const core = this.#core;
    return [...core.seenDisks.keys()].filter((name) => core.hasLostDisk(name));
  }

  /** The same peers if no living voter, counting or not, knows more than this node; otherwise none. */
  consentingPeers(): string[] {
    const core = this.#core;
    const hasBestLog = core.rules.nodes.every(({ name, votes }) => {
      if (votes === 0 || !core.isAlive(name) || core.granted.has(name)) return true;
      const position = this.reported.get(name);
      return position !== undefined && reaches(core.log, position);
    });
    return hasBestLog ? this.peers() : [];
  }

  /** Rule 3. */
  areAllIntact(voters: VoterSet, counted: ReadonlySet<string>, lost: readonly string[]): boolean {
    if (lost.length === 0 || weightOf(voters, counted) === 0) return false;
    const core = this.#core;
    // A voter of the committed set that the newest set excuses only reports its position.
    const excused = core.voters.filter(({ name, weight }) => weight === 0 && core.isAlive(name));
    const present = new Set([...counted, ...lost, ...excused.map(({ name }) => name)]);
    const absent = voters.filter(({ name, weight }) => weight > 0 && !present.has(name));
    if (absent.length === 0) return true;
    return (
      this.#isAccepted &&
      absent.every(({ name }) => name !== core.self && !core.isAlive(name)) &&
      isQuorum(votersOf(core.rules), present, core.absentees())
    );
  }

  /** Rule 4. */
  accept(): void {
    const core = this.#core;
    if (core.hasLiveLeader()) return;
    this.#isAccepted = true;
    core.becomeFollower(core.term + RECOVERY_TERMS, undefined);
  }

  /** For the winner of an election: whether its log may lack a change whose loss an operator has accepted. */
  mayLackChange(): boolean {
    const positions = [this.position(), ...this.reported.values()];
    if (positions.some(({ givenUp }) => givenUp && !reaches(this.#core.log, givenUp))) return true;
    // A peer that has lost its `last-change` file too cannot tell.
    const cannotTell = (name: string): boolean => {
      const position = this.reported.get(name);
      return position === undefined || reaches(FIRST_POSITION, position.givenUp ?? position);
    };
    return this.#isAccepted && this.peers().some(cannotTell);
  }

  /** Records an answer to a pre-vote. A peer that has another leader does not consent to anything. */
  learn(from: string, reply: ReportedPosition & { readonly leader: string }): void {
    if (["", this.#core.self].includes(reply.leader)) this.reported.set(from, reply);
    else this.reported.delete(from);
  }

  /** Forgets the peers that have gone or restarted. */
  peersChanged(isSame: (name: string) => boolean): void {
    this.#isAccepted = false;
    this.reported.clear();
    for (const known of [this.founded, this.conflicting]) {
      for (const name of [...known.keys()]) if (!isSame(name)) known.delete(name);
    }
  }

  /** Ends a step: the position of the last change is written together with the entry. */
  record(): void {
    const { log, isCurrent, options } = this.#core;
    if (options.isUserChange === undefined) return;
    if (this.#missing !== undefined && !isCurrent && !reaches(log, this.#missing)) return;
    this.#missing = undefined;
    if (isSamePosition(this.#scannedAt, log)) return;
    this.#scannedAt = { lastIndex: log.lastIndex, lastTerm: log.lastTerm };
    let lastIndex = log.lastIndex;
    for (; lastIndex > log.baseIndex; lastIndex--) {
      const entry = log.entryAt(lastIndex);
      if (entry?.kind === "command" && options.isUserChange(entry.command)) break;
    }
    const last = lastIndex === 0 ? undefined : { lastIndex, lastTerm: log.termAt(lastIndex) ?? 0 };
    if (isSamePosition(this.#stored, last)) return;
    this.#stored = last;
    this.#core.write(lastChangeWrite(last));
  }
}

function isSamePosition(a: LogEnd | undefined, b: LogEnd | undefined): boolean {
  return a?.lastIndex === b?.lastIndex && a?.lastTerm === b?.lastTerm;
}
