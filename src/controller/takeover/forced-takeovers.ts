import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { ArbitrationReport, SplitArbitration } from "../../membership/split-arbitration.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { NodeOptions } from "../contracts/node-start.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { ClusterRecovery } from "./cluster-recovery.ts";
import { Confirmations } from "./confirmations.ts";
import { type FormerRecords, restoreRecords } from "./former-records.ts";
import { SavedStates } from "./saved-states.ts";
import { SurvivingMember } from "./surviving-member.ts";
import { TakeoverRecord } from "./takeover-record.ts";

/**
 * How long the tie-breaker's record must stay the same. A peer that took over while the tie-breaker was
 * down replaces the record sooner.
 */
const STABLE_MS: Millis = 3_000;

/** The controller's side of `consensus/takeover.ts` and `consensus/boot-wait.ts`. */
export class ForcedTakeovers {
  readonly #node: ThisNode;
  readonly #store: ReplicatedCib;
  readonly #status: CollectedStatus;
  /** The records of a node that has yielded, until this leader has become the DC. */
  #formerRecords: FormerRecords | undefined;
  readonly record: TakeoverRecord;
  readonly confirmations: Confirmations;
  readonly recovery = new ClusterRecovery();
  readonly survivor = new SurvivingMember();
  readonly #arbitration: SplitArbitration;
  readonly #saved: SavedStates;
  #hasBooted: boolean;
  #recordedSince: Instant | undefined;

  constructor(
    node: ThisNode,
    store: ReplicatedCib,
    status: CollectedStatus,
    { hasBooted = false, stateDir = "/var/lib/paceline" }: NodeOptions,
    arbitration: SplitArbitration,
  ) {
    this.#node = node;
    this.#store = store;
    this.#status = status;
    this.record = new TakeoverRecord(arbitration);
    this.confirmations = new Confirmations(this.record);
    this.#arbitration = arbitration;
    this.#hasBooted = hasBooted;
    this.#saved = new SavedStates(stateDir);
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.confirmations.nextDeadline(), this.recovery.nextDeadline()]);
  }

  /** A node without a vote need not have seen the latest records. */
  receiveRecords(from: string, records: FormerRecords): void {
    const { definition } = this.#node;
    if (definition.nodes.some(({ name, votes }) => name === from && votes > 0))
      this.#formerRecords = records;
  }

  reconcile(): void {
    const node = this.#node;
    const store = this.#store;
    if (this.#hasBooted && store.isDurablyCurrent) {
      this.#hasBooted = false;
      node.out.push({ kind: "boot-wait-over" });
    } else if (this.#hasBooted && store.isWaitingAfterBoot) {
      this.#readTieBreaker(this.#arbitration.report());
    }
    if (this.#formerRecords !== undefined && isDc(node)) {
      restoreRecords(node, this.#formerRecords);
      this.#formerRecords = undefined;
    }
    this.#saved.reconcile(node, store, this.#status);
    this.record.reconcile(node);
    this.confirmations.reconcile(node);
    this.survivor.reconcile(node, store);
    this.recovery.reconcile(node);
  }

  #readTieBreaker(report: ArbitrationReport | undefined): void {
    const node = this.#node;
    if (report?.answeredAt !== undefined && recordsThisSide(node, report)) {
      this.#recordedSince ??= report.answeredAt;
      if (report.answeredAt >= this.#recordedSince + STABLE_MS) {
        node.events.add("cib", { kind: "tie-break-kept" });
      }
      return;
    }
    this.#recordedSince = undefined;
    if (report?.finding.code === "COUNTS" && !report.finding.voters.includes(node.self)) {
      node.events.add("cib", { kind: "tie-break-refused" });
    }
  }
}

function recordsThisSide(node: NodeFacts, { finding }: ArbitrationReport): boolean {
  return finding.code === "COUNTS" && finding.voters.every((name) => node.members().has(name));
}
