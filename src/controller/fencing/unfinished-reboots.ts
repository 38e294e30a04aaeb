import { openFencing } from "../../cib/away-nodes.ts";
import { recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Instant } from "../../core/units.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import type { Cib, FencingRecord } from "../../model/cluster/cib.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { retryPause } from "./device-checks.ts";
import { countsAsFenced } from "./fencing-records.ts";
import type { FencingResults } from "./fencing-results.ts";
import type { OpenFencings } from "./open-fencings.ts";

/** The fencing requests that await their result or its commit. */
interface OpenWork {
  readonly open: OpenFencings;
  readonly results: FencingResults;
}

interface Attempts {
  readonly since: Instant;
  dueAt: Instant;
  failure?: string;
}

/**
 * Gives power back to nodes that a reboot has left off, because the DC or the device failed.
 *
 * The record of the fencing names the devices to switch on, and any DC tries until that has worked.
 * Success goes into a node attribute: writing the record again could undo its `over`.
 */
export class UnfinishedReboots {
  readonly #node: ThisNode;
  readonly #fencing: OpenWork;
  /** By the id of the record. */
  #attempts = new Map<string, Attempts>();
  #facts: readonly unknown[] = [];
  #dueAt: Instant = Number.POSITIVE_INFINITY;

  constructor(node: ThisNode, fencing: OpenWork) {
    this.#node = node;
    this.#fencing = fencing;
  }

  nextDeadline(): Instant {
    return this.#dueAt;
  }

  /** Why the last attempt for that fencing failed. */
  failure({ id }: FencingRecord): string | undefined {
    return this.#attempts.get(id)?.failure;
  }

  powered({ target, ok, detail }: Extract<FencerOutput, { kind: "powered" }>): void {
    const node = this.#node;
    const record = unfinishedReboot(node.cib, target);
    const attempts = record && this.#attempts.get(record.id);
    if (record === undefined || attempts === undefined) return;
    attempts.dueAt = node.now + retryPause(node.now - attempts.since);
    if (ok) node.records.write(RECORDS.powerRestored, target, record.id);
    else attempts.failure = detail;
    node.out.push({ kind: "changed" });
  }

  reconcile(): void {
    const node = this.#node;
    const { now, cib } = node;
    const facts = [cib, node.by];
    if (now < this.#dueAt && facts.every((each, i) => each === this.#facts[i])) return;
    this.#facts = facts;
    this.#dueAt = Number.POSITIVE_INFINITY;
    const before = this.#attempts;
    this.#attempts = new Map();
    for (const { name: target } of isDc(node) ? node.definition.nodes : []) {
      const record = unfinishedReboot(cib, target);
      if (record?.powerOn === undefined) continue;
      const attempts = before.get(record.id) ?? { since: now, dueAt: now };
      this.#attempts.set(record.id, attempts);
      if (attempts.dueAt <= now) {
        attempts.dueAt = now + retryPause(0);
        if (mayPowerOn(node, this.#fencing, target)) {
          node.events.add("fencer", { kind: "resume-reboot", target, devices: record.powerOn });
        }
      }
      this.#dueAt = Math.min(this.#dueAt, attempts.dueAt);
    }
  }
}

/** The node has not been heard since, and no other request for it is under way. */
function mayPowerOn(node: ThisNode, fencing: OpenWork, target: string): boolean {
  const open = [...fencing.open.all(), ...fencing.results.records()];
  if (open.some((each) => each.target === target)) return false;
  if (node.members().has(target) || node.view?.elsewhere.includes(target)) return false;
  return countsAsFenced(node.cib.fencing, target, node.incarnations.get(target));
}

/** The reboot that has not switched a node on again yet. A later `off` cancels it, even one that failed. */
export function unfinishedReboot(cib: Cib, target: string): FencingRecord | undefined {
  const record = openFencing(cib.fencing, target);
  if (record?.powerOn === undefined) return undefined;
  const isSuperseded = cib.fencing
    .slice(cib.fencing.indexOf(record) + 1)
    .some(
      (each) => each.target === target && (each.action === "off" || each.outcome === "succeeded"),
    );
  return isSuperseded || recordOf(cib, RECORDS.powerRestored, target) === record.id
    ? undefined
    : record;
}

/** The records for reports, newest first. */
export function fencingHistory(cib: Cib): FencingRecord[] {
  return cib.fencing.toReversed().map((record) => {
    if (record.over || unfinishedReboot(cib, record.target) !== record) return record;
    return { ...record, isStillOff: true, detail: `${record.detail}; not powered on yet` };
  });
}
