import type { WallTime } from "../core/units.ts";
import { isActiveCode, isAsExpected, OCF } from "../model/agents/exit-code.ts";
import type { AgentCommand, AgentOutcome } from "../model/agents/operation.ts";
import type { TimelineEntry } from "../model/reports/control.ts";
import type { StatusReport } from "../model/reports/status-report.ts";
import { incidentsOf } from "./incidents.ts";
import { Counts, DurationSums, type Metric, metric, single } from "./metric.ts";

/** Agent actions that are not counted as resource operations. */
const SILENT: ReadonlySet<string> = new Set(["meta-data", "validate-all", "announce"]);

/** Limits label cardinality. Further resources are counted under an empty name. */
const RESOURCES_MAX = 1_000;

/**
 * Counts events since this daemon started: its own completed operations, and each incident and
 * fencing action in the cluster's replicated history.
 */
export class EventCounts {
  readonly #startedAt: WallTime;
  readonly #seen = new Set<string>();
  readonly #resources = new Set<string>();
  readonly #operations = new Counts();
  readonly #durations = new DurationSums();
  readonly #incidents = new Counts(
    ["failover", "recovery"].flatMap((kind) =>
      ["settled", "incomplete"].map((result) => ({ kind, result })),
    ),
  );
  readonly #phases = new DurationSums();
  readonly #fencings = new Counts();
  readonly #interruptions = new Counts();
  #lastFailover: WallTime | undefined;

  constructor(startedAt: WallTime) {
    this.#startedAt = startedAt;
  }

  ended(command: AgentCommand, outcome: AgentOutcome): void {
    const { action: operation } = command;
    if (SILENT.has(operation) || outcome.reason === "cancelled") return;
    const resource = this.#nameOf(command.resource);
    const { expectedRc = 0 } = command;
    const isProbe =
      operation === "monitor" && (command.env["OCF_RESKEY_CRM_meta_interval"] ?? "0") === "0";
    const { rc = OCF.genericError } = outcome;
    const isRight = isProbe
      ? isActiveCode(rc) || rc === OCF.notRunning
      : isAsExpected(rc, expectedRc);
    const result = outcome.reason === "timeout" ? "timeout" : isRight ? "ok" : "failed";
    this.#operations.add({ resource, operation, result });
    this.#durations.add({ resource, operation }, outcome.durationMs);
  }

  incidents(timeline: readonly TimelineEntry[]): void {
    for (const { at, fact } of timeline) {
      if (fact?.code !== "INTERRUPTION" || !this.#isNew(`interruption ${fact.node} ${at}`, at))
        continue;
      this.#interruptions.add({ target: fact.node });
    }
    for (const { id, to, left, isFailover, phases } of incidentsOf(timeline)) {
      if (to === undefined) continue;
      if (isFailover) this.#lastFailover = Math.max(this.#lastFailover ?? 0, to);
      if (!this.#isNew(id, to)) continue;
      const kind = isFailover ? "failover" : "recovery";
      this.#incidents.add({ kind, result: left ? "incomplete" : "settled" });
      for (const { phase, from, to: end } of phases) this.#phases.add({ kind, phase }, end - from);
    }
  }

  fencings(history: StatusReport["fencing"]["history"]): void {
    for (const { id, target, outcome, startedAt, finishedAt } of history) {
      if (outcome === "pending" || !this.#isNew(`fencing ${id}`, finishedAt ?? startedAt)) continue;
      this.#fencings.add({ target, outcome });
    }
  }

  metrics(): Metric[] {
    return [
      this.#operations.metric("operations_total"),
      this.#durations.metric("operation_duration_seconds"),
      this.#incidents.metric("incidents_total"),
      this.#phases.metric("incident_phase_duration_seconds"),
      metric(
        "last_failover_timestamp_seconds",
        single(this.#lastFailover === undefined ? undefined : this.#lastFailover / 1_000),
      ),
      this.#interruptions.metric("interruptions_total"),
      this.#fencings.metric("fencings_total"),
    ];
  }

  #nameOf(resource: string): string {
    if (this.#resources.size < RESOURCES_MAX) this.#resources.add(resource);
    return this.#resources.has(resource) ? resource : "";
  }

  /** The history predates this daemon, but counters start with the daemon. */
  #isNew(id: string, at: WallTime): boolean {
    if (at < this.#startedAt || this.#seen.has(id)) return false;
    this.#seen.add(id);
    return true;
  }
}
