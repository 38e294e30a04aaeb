import type { Instant } from "../../core/units.ts";
import type { FenceOperation } from "../../fencing/fence-types.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { followsDc, isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type FencingAnswer, PROPOSE_AGAIN_MS } from "./fencing-types.ts";

/** A success that is not in the CIB yet. */
export interface Uncommitted {
  readonly record: FencingRecord;
  readonly done: () => void;
  /** Called instead of `done` if the node returned before the commit, which makes the result obsolete. */
  readonly dropped: () => void;
  /** Requests for the same fencing that arrived before the commit and share its result. */
  readonly alsoAsked: ((answer: FencingAnswer) => void)[];
}

interface Entry extends Uncommitted {
  isProposed: boolean;
  isBack: boolean;
}

/** Commits the successful fencings. A node without quorum keeps them until it is the DC. */
export class FencingResults {
  readonly #node: ThisNode;
  readonly #entries = new Set<Entry>();
  #retryAt: Instant | undefined;

  constructor(node: ThisNode) {
    this.#node = node;
  }

  /** The records that are not committed yet. */
  records(): FencingRecord[] {
    return [...this.#entries].map(({ record }) => record);
  }

  /** The nodes that have returned while their records were being committed. */
  returnedTargets(): string[] {
    return [...this.#entries].flatMap(({ isBack, record }) => (isBack ? record.target : []));
  }

  /**
   * Finds a successful fencing of the target, such as one for quorum. It does not count if a later incarnation of
   * the target has been heard.
   */
  find({
    target,
    operation,
  }: {
    target: string;
    operation: FenceOperation;
  }): Uncommitted | undefined {
    if (operation === "on" || this.#node.members().has(target)) return undefined;
    const current = this.#node.incarnations.get(target);
    return [...this.#entries].find(
      ({ record }) =>
        record.target === target && record.action !== "on" && record.incarnation === current,
    );
  }

  add(result: Uncommitted): void {
    this.#entries.add({ ...result, isProposed: false, isBack: false });
    this.commit();
  }

  /** Proposes the results, if this node is the DC. */
  commit(): void {
    const node = this.#node;
    this.#retryAt = undefined;
    for (const entry of isDc(node) ? this.#entries : []) {
      if (entry.isProposed) continue;
      entry.isProposed = true;
      node.events.propose({ kind: "record-fencing", record: entry.record }, (result) => {
        entry.isProposed = false;
        if (!result.ok && !entry.isBack) {
          this.#retryAt = node.now + PROPOSE_AGAIN_MS;
          return;
        }
        // The entry stays until the target has left the view; otherwise the target would appear to have returned.
        node.events.later(() => {
          this.#entries.delete(entry);
          if (entry.isBack) entry.dropped();
          else entry.done();
        });
      });
    }
  }

  /** A result no longer describes a node that has returned. */
  returned(target: string): void {
    for (const entry of [...this.#entries].reverse()) {
      if (entry.record.target !== target) continue;
      if (entry.isProposed) {
        entry.isBack = entry.record.action !== "on";
        continue;
      }
      this.#entries.delete(entry);
      entry.dropped();
    }
  }

  /** Forgets confirmations once another node is the DC. They could be outdated by the time that this node is. */
  reconcile(): void {
    for (const entry of this.#entries) {
      const isConfirmation = entry.record.outcome === "confirmed-by-operator";
      if (isConfirmation && !entry.isProposed && followsDc(this.#node)) this.#entries.delete(entry);
    }
  }

  tick(): void {
    if (this.#retryAt !== undefined && this.#retryAt <= this.#node.now) this.commit();
  }

  nextDeadline(): Instant | undefined {
    return this.#retryAt;
  }
}
