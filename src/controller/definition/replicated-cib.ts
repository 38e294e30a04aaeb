import { applyCommand, emptyCib } from "../../cib/apply-command.ts";
import { decodeCib, encodeCib, newerCib } from "../../cib/cib-codec.ts";
import { Raft } from "../../consensus/raft.ts";
import { savedStatesWrite } from "../../consensus/raft-codec.ts";
import type {
  AwaitedPeers,
  LoadedRaft,
  RaftInput,
  RaftMessage,
  RaftOptions,
  RaftOutput,
  RaftRole,
  SurvivingLog,
} from "../../consensus/raft-types.ts";
import { type Note, note } from "../../core/note.ts";
import type { Instant } from "../../core/units.ts";
import type { Cib, CibCommand, CibResult } from "../../model/cluster/cib.ts";
import type { SavedState } from "../../model/cluster/saved-state.ts";
import type { StoredWrite } from "../contracts/node-io.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import { withEntries, yieldedState } from "./yielded-state.ts";

export type ReplicatedCibOutput =
  | { readonly kind: "send"; readonly to: string; readonly body: RaftMessage }
  | { readonly kind: "persist"; readonly token: number; readonly writes: readonly StoredWrite[] }
  | {
      readonly kind: "role";
      readonly role: RaftRole;
      readonly term: number;
      readonly leader: string | undefined;
      readonly ready: boolean;
    }
  | {
      readonly kind: "cib-changed";
      readonly before: Cib;
      /** Undefined if the whole CIB was replaced. */
      readonly command: CibCommand | undefined;
      /** The command was committed before this node received it, so it may describe a past state. */
      readonly isLate: boolean;
    }
  | { readonly kind: "proposed"; readonly id: string; readonly result: CibResult }
  /** This node has yielded to the epoch of that peer. */
  | { readonly kind: "yielded"; readonly peer: string; readonly records: NodeMessage }
  | { readonly kind: "left" }
  /** A later release wrote the CIB: this node can't continue. */
  | { readonly kind: "outdated"; readonly message: string }
  /** The voters changed: ask `excused` again. */
  | { readonly kind: "voters" }
  | Note;

const REFUSALS: Readonly<Record<string, string>> = {
  "not-leader": "this node is not the DC any more: try again",
  "not-ready": "the DC has only just been elected: try again in a moment",
  "too-many": "too many changes are waiting to be committed: try again in a moment",
  unknown: "the DC was lost before the change was confirmed: check whether it is in force",
};

/** How many results of applied commands are remembered for their proposers. */
const RESULTS_KEPT = 1_024;

/**
 * The CIB on top of Raft. It applies committed commands, holds back outputs until the writes that
 * they depend on are durable, and returns each result to its proposer.
 */
export class ReplicatedCib {
  readonly #raft: Raft;
  readonly #whenDurable = new Map<number, readonly RaftOutput[]>();
  readonly #results = new Map<number, CibResult>();
  readonly #awaiting = new Map<number, string>();
  #cib: Cib = emptyCib();
  #nextSavedId: number;
  #saved: readonly SavedState[];
  #isSavedStored = true;

  constructor(options: RaftOptions, loaded: LoadedRaft) {
    this.#raft = new Raft(options, loaded);
    this.#nextSavedId = options.incarnation;
    this.#saved = loaded.savedStates ?? [];
  }

  /** The settings that this node had before it yielded, and that no operator has acknowledged. */
  get savedStates(): readonly SavedState[] {
    return this.#saved;
  }

  forgetSavedState(id: number): void {
    this.#saved = this.#saved.filter((state) => state.id !== id);
    this.#isSavedStored = false;
  }

  get epoch(): string {
    return this.#raft.founding;
  }

  get isDurablyCurrent(): boolean {
    return this.#raft.isDurablyCurrent;
  }

  get isWaitingAfterBoot(): boolean {
    return this.#raft.isWaitingAfterBoot;
  }

  get mayBeOutdated(): boolean {
    return this.#raft.mayBeOutdated;
  }

  get canContinue(): boolean {
    return this.#raft.canContinue;
  }

  survivingLog(): SurvivingLog {
    return this.#raft.survivingLog();
  }

  /** The CIB that a takeover by this node would put in force. */
  cibAtLogEnd(): Cib {
    return withEntries(this.#cib, this.#raft.entries);
  }

  awaited(): AwaitedPeers {
    return this.#raft.awaited();
  }

  stalledPeers(now: Instant): string[] {
    return this.#raft.stalledPeers(now);
  }

  /** Nodes whose votes do not count at present. */
  excused(): readonly string[] {
    return this.#raft.excused();
  }

  /**
   * The nodes whose votes could count now. Defined only on a leader that reaches all current
   * voters.
   */
  electorate(): readonly string[] | undefined {
    return this.#raft.electorate();
  }

  /** Its log is known to be complete, and it may be elected. */
  get inSync(): boolean {
    return this.#raft.inSync;
  }

  /** Whether the CIB is at least as new as it was in any earlier incarnation of this node. */
  get isCurrent(): boolean {
    return this.#raft.isCurrent;
  }

  get lost(): Raft["lost"] {
    return this.#raft.lost;
  }

  get isTransferring(): boolean {
    return this.#raft.isTransferring;
  }

  get cib(): Cib {
    return this.#cib;
  }

  nextDeadline(): Instant | undefined {
    return this.#raft.nextDeadline();
  }

  step(now: Instant, input: RaftInput): ReplicatedCibOutput[] {
    const held = input.kind === "stored" ? this.#takeHeld(input.id) : [];
    const outputs = [
      ...this.#perform(now, held),
      ...this.#perform(now, this.#raft.step(now, input)),
    ];
    return this.#isSavedStored ? outputs : outputs.map((output) => this.#withSavedStates(output));
  }

  /** A state is saved in the same write that replaces it. */
  #withSavedStates(output: ReplicatedCibOutput): ReplicatedCibOutput {
    if (output.kind !== "persist") return output;
    this.#isSavedStored = true;
    return { ...output, writes: [savedStatesWrite(this.#saved), ...output.writes] };
  }

  #yield(output: Extract<RaftOutput, { kind: "yielded" }>): ReplicatedCibOutput {
    const { peer, takeovers } = output;
    const { settings, ...records } = yieldedState(this.#cib, output);
    if (settings !== undefined) {
      this.#saved = [...this.#saved, { ...settings, id: this.#nextSavedId++ }];
      this.#isSavedStored = false;
    }
    return { kind: "yielded", peer, records: { t: "former-records", takeovers, ...records } };
  }

  /** Returns the outputs that waited for the write with this token. */
  #takeHeld(token: number): readonly RaftOutput[] {
    const held = this.#whenDurable.get(token) ?? [];
    this.#whenDurable.delete(token);
    return held;
  }

  #perform(now: Instant, outputs: readonly RaftOutput[]): ReplicatedCibOutput[] {
    return outputs.flatMap((output) => this.#performOne(now, output));
  }

  #performOne(now: Instant, output: RaftOutput): ReplicatedCibOutput[] {
    switch (output.kind) {
      case "persist":
        this.#whenDurable.set(output.id, output.whenDurable);
        return [{ kind: "persist", token: output.id, writes: output.writes }];
      case "apply":
        return this.#apply(output);
      case "yielded":
        return [this.#yield(output)];
      case "restore":
        return this.#restore(output.data);
      case "snapshot-wanted":
        return this.step(now, {
          kind: "snapshot-taken",
          index: output.index,
          data: encodeCib(this.#cib),
        });
      case "proposal-result":
        return this.#proposalResult(output);
      case "voters":
        return [{ kind: "voters" }];
      case "role":
      case "send":
      case "left":
      case "note":
        return [output];
      default:
        return [];
    }
  }

  #apply(output: Extract<RaftOutput, { kind: "apply" }>): ReplicatedCibOutput[] {
    const { index, isLate } = output;
    const command = output.command as CibCommand;
    const before = this.#cib;
    const { cib, result } = applyCommand(before, index, command);
    this.#cib = cib;
    this.#results.set(index, result);
    if (this.#results.size > RESULTS_KEPT) {
      const oldest = this.#results.keys().next().value;
      if (oldest !== undefined) this.#results.delete(oldest);
    }
    const outputs: ReplicatedCibOutput[] = [{ kind: "cib-changed", before, command, isLate }];
    const id = this.#awaiting.get(index);
    if (id !== undefined) {
      this.#awaiting.delete(index);
      outputs.push({ kind: "proposed", id, result });
    }
    return outputs;
  }

  #restore(data: string): ReplicatedCibOutput[] {
    const before = this.#cib;
    const newer = newerCib(data);
    if (newer !== undefined) return [{ kind: "outdated", message: newer }];
    const decoded = decodeCib(data);
    if (!decoded.ok) {
      return [
        note("error", "cib-unreadable", `a snapshot of the CIB cannot be read: ${decoded.message}`),
      ];
    }
    this.#cib = decoded.cib;
    return [{ kind: "cib-changed", before, command: undefined, isLate: true }];
  }

  #proposalResult(output: Extract<RaftOutput, { kind: "proposal-result" }>): ReplicatedCibOutput[] {
    const { id, result } = output;
    if (!result.ok) {
      const message = REFUSALS[result.reason] ?? result.reason;
      const code = result.reason === "not-leader" ? "NO_DC" : "NOT_COMMITTED";
      return [{ kind: "proposed", id, result: { ok: false, code, message } }];
    }
    const applied = this.#results.get(result.index);
    if (applied !== undefined) return [{ kind: "proposed", id, result: applied }];
    this.#awaiting.set(result.index, id);
    return [];
  }
}
