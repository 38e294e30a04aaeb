import { CLUSTER, recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { PlannedDrill } from "../../model/definition/drill-result.ts";
import { hasHeldSince, holdingAt } from "../../policy/rules/holding-times.ts";
import { UTC } from "../../policy/rules/time-zone.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** The longest wait between checks, because the wall clock may be changed. */
const CHECK_INTERVAL_MS: Millis = 600_000;

/**
 * Schedules the definition's drills on the DC. The start time is committed as a cluster attribute first, so a
 * drill runs once per scheduled window even if the DC changes. If the DC fails at that moment, the drill is
 * skipped.
 */
export class DrillSchedule {
  readonly #node: ThisNode;
  /** The zone (IANA name) of the schedules. */
  readonly #timeZone: () => string;
  /** The definition whose schedules were last checked, and the time of the next check. */
  #checked: { readonly definition: Definition; readonly dueAt: Instant } | undefined;

  constructor(node: ThisNode, timeZone = (): string => UTC) {
    this.#node = node;
    this.#timeZone = timeZone;
  }

  /** A check is due at once after the definition has changed. */
  nextDeadline(): Instant | undefined {
    const { definition, now } = this.#node;
    if (!isDc(this.#node) || (definition.drills ?? []).length === 0) return undefined;
    return this.#checked?.definition === definition ? Math.max(now, this.#checked.dueAt) : now;
  }

  tick(): void {
    const node = this.#node;
    const dueAt = this.nextDeadline();
    if (dueAt === undefined) this.#checked = undefined;
    if (dueAt === undefined || dueAt > node.now) return;
    const { definition } = node;
    const timeZone = this.#timeZone();
    const seconds = Math.floor(node.wall() / 1_000);
    let next = seconds + CHECK_INTERVAL_MS / 1_000;
    for (const drill of definition.drills ?? []) {
      const found = holdingAt(drill.schedule, seconds, timeZone);
      next = Math.min(next, found.next);
      if (found.holds && !isBegun(node, drill, seconds, timeZone)) begin(node, drill, seconds);
    }
    this.#checked = { definition, dueAt: node.now + (next - seconds) * 1_000 };
  }
}

function isBegun(node: NodeFacts, drill: PlannedDrill, now: number, timeZone: string): boolean {
  const begunAt = recordOf(node.cib, RECORDS.drillBegun.of(drill.name), CLUSTER);
  if (begunAt === undefined) return false;
  return begunAt <= now && hasHeldSince(drill.schedule, begunAt, now, timeZone);
}

function begin(node: ThisNode, drill: PlannedDrill, now: number): void {
  node.records.propose(RECORDS.drillBegun.of(drill.name), CLUSTER, now, (result) => {
    if (result.ok) node.out.push({ kind: "begin-drill", drill });
  });
}
