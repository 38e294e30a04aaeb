import { setTimeout as sleep } from "node:timers/promises";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { Problem } from "../../health/problem.ts";
import { unpromotedProblems } from "../../health/resource-problems.ts";
import { missingTicket } from "../../health/stopped-problems.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { plain } from "../../views/format/paint.ts";
import type { CliContext } from "./cli-context.ts";
import { CliError } from "./cli-error.ts";
import { settleUntilStable } from "./settle.ts";
import {
  type ClusterRecords,
  readRecords,
  type UnplannedAction,
  unplannedActions,
} from "./unplanned-actions.ts";

const POLL_MS: Millis = 250;

export interface WaitedChange {
  /** The plan that the command has shown. */
  readonly changes: readonly SummaryRow[];
  readonly verify: (report: StatusReport) => CliError | string;
  /** Every promotable clone needs a primary, not only those whose roles the change affects. */
  readonly isClusterWide?: boolean;
  /** Runs before the wait for the cluster to settle, within the same timeout. */
  readonly first?: (timeoutMs: Millis) => Promise<void>;
}

/** Implements `--wait` for a command that shows a plan, and compares the plan with what happened. */
export class PlannedWait {
  /** Set by `finish`, even if it fails. Undefined if the daemon could not be asked. */
  unplanned: readonly UnplannedAction[] | undefined;
  readonly #context: CliContext;
  readonly #client: ControlClient;
  readonly #timeoutMs: Millis;
  readonly #before: ClusterRecords;

  /** Call this before making the change. Without a timeout, there is no wait. */
  static async begin(
    context: CliContext,
    client: ControlClient,
    timeoutMs: Millis | undefined,
  ): Promise<PlannedWait | undefined> {
    if (timeoutMs === undefined) return undefined;
    return new PlannedWait(context, client, timeoutMs, await readRecords(client, context.now()));
  }

  private constructor(
    context: CliContext,
    client: ControlClient,
    timeoutMs: Millis,
    before: ClusterRecords,
  ) {
    this.#context = context;
    this.#client = client;
    this.#timeoutMs = timeoutMs;
    this.#before = before;
  }

  async finish(change: WaitedChange): Promise<void> {
    const { now, json, out, paint } = this.#context;
    const started = now();
    let verdict: string;
    try {
      verdict = await this.#verdict(change);
    } catch (error) {
      // The first error says more than a second one from the same connection.
      await this.#compare(change).catch(() => undefined);
      throw Object.assign(error as Error, { unplanned: this.unplanned });
    } finally {
      this.#show();
    }
    if (!json) out(`${paint("green", "settled")} after ${spanText(now() - started)}: ${verdict}\n`);
  }

  async #verdict(change: WaitedChange): Promise<string> {
    const deadline = performance.now() + this.#timeoutMs;
    const left = (): Millis => Math.max(POLL_MS, deadline - performance.now());
    await change.first?.(this.#timeoutMs);
    for (let leftMs = change.first ? left() : this.#timeoutMs; ; leftMs = left()) {
      const report = await settleUntilStable(this.#client, leftMs);
      const unplanned = await this.#compare(change);
      const primary = missingPrimary(report, change, unplanned);
      // An instance that has just started may still set its promotion score.
      if (primary?.isExpected === true && left() > 2 * POLL_MS) {
        await sleep(POLL_MS);
        continue;
      }
      const verdict = change.verify(report);
      if (verdict instanceof CliError) throw verdict;
      if (primary !== undefined) throw new CliError("NOT_REACHED", primary.text, primary.help);
      failIfHarmful(unplanned, change.changes);
      return verdict;
    }
  }

  async #compare({ changes }: WaitedChange): Promise<readonly UnplannedAction[]> {
    const after = await readRecords(this.#client, this.#context.now());
    this.unplanned = unplannedActions(changes, this.#before, after);
    return this.unplanned;
  }

  #show(): void {
    const { json, out, paint } = this.#context;
    const { unplanned = [] } = this;
    if (json || unplanned.length === 0) return;
    out(`${paint("yellow", "not in the plan:")}\n`);
    const counts = new Map<string, number>();
    for (const { message } of unplanned) counts.set(message, (counts.get(message) ?? 0) + 1);
    for (const [message, count] of counts)
      out(`  ${plain(message)}${count > 1 ? ` (${count} times)` : ""}\n`);
  }
}

function missingPrimary(
  report: StatusReport,
  { changes, isClusterWide = false }: WaitedChange,
  unplanned: readonly UnplannedAction[],
): Problem | undefined {
  const affected = [
    ...changes.filter(({ action, fromRole }) => action !== "stop" || fromRole === "Promoted"),
    ...unplanned.filter(({ action }) => action === "demote"),
  ].map(({ resource = "" }) => resourceIdOf(resource));
  return unpromotedProblems(report).find(({ rows = [] }) =>
    rows.some(
      (row) =>
        (isClusterWide || affected.includes(row.resource)) &&
        missingTicket(row, report) === undefined,
    ),
  );
}

/** The final state can look healthy after a fencing or a failed stop. */
function failIfHarmful(
  unplanned: readonly UnplannedAction[],
  changes: readonly SummaryRow[],
): void {
  const planned = changes.map(({ resource = "" }) => resourceIdOf(resource));
  const fencing = unplanned.find(({ action }) => action === "fence");
  const harm =
    fencing ??
    unplanned.find(
      ({ action, failed, resource = "" }) =>
        action === "stop" && failed && planned.includes(resourceIdOf(resource)),
    );
  if (harm === undefined) return;
  const code = fencing === undefined ? "STOP_FAILED" : "UNPLANNED_FENCING";
  throw new CliError(code, `the change was made, but ${harm.message}`, "see: paceline history");
}
