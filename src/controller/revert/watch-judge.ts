import type { Instant, Millis, WallTime } from "../../core/units.ts";
import {
  type ChangeWatch,
  WATCH_LIMIT_MS,
  type WatchedResource,
} from "../../model/cluster/change-watch.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { hasQuorum } from "../../model/reports/service-report.ts";
import { isServing } from "../../model/reports/serving-instances.ts";
import type { FailureReport, StatusReport } from "../../model/reports/status-report.ts";
import { familiesOf } from "./edit-scope.ts";

/** An agent may set its promotion score some time after the cluster has settled. */
const PROMOTION_MS: Millis = 30_000;
/** A resource that fails this often on one node has not returned, even if each restart succeeds. */
const FAILURES_MAX = 3;

export type Verdict =
  { readonly state: "kept" } | { readonly state: "reverting"; readonly reason: string };

interface Outage {
  readonly subject: string;
  readonly reason: string;
  /** How long it may last in a settled cluster. */
  readonly allowedMs: Millis;
  readonly isFinal?: boolean;
}

/** Decides from a series of status reports whether a change is kept. A new DC starts a new series. */
export class WatchJudge {
  readonly #watch: ChangeWatch;
  readonly #appliedAt: WallTime;
  readonly #families: ReadonlyMap<string, readonly string[]>;
  readonly #related: ReadonlySet<string>;
  /** Failures of related resources since the change. Retries remove them from the status. */
  readonly #failures = new Map<string, FailureReport>();
  #begun: Instant | undefined;
  #wellSince: Instant | undefined;
  readonly #downSince = new Map<string, Instant>();

  constructor(watch: ChangeWatch, appliedAt: WallTime, policy: PolicyDefinition) {
    this.#watch = watch;
    this.#appliedAt = appliedAt;
    this.#families = familiesOf(policy);
    this.#related = new Set(watch.resources.flatMap(({ id }) => this.#families.get(id) ?? []));
  }

  judge(now: Instant, report: StatusReport, isSettled: boolean): Verdict | undefined {
    this.#begun ??= now;
    this.#noteFailures(report);
    const repeated = this.#repeatedFailure();
    if (repeated !== undefined) return { state: "reverting", reason: repeated };
    const outages = [
      ...this.#watch.resources.flatMap((each) => this.#outageOf(each, report) ?? []),
      ...this.#serviceOutages(report),
    ];
    if (outages.length > 0) this.#wellSince = undefined;
    for (const subject of this.#downSince.keys()) {
      if (!outages.some((each) => each.subject === subject)) this.#downSince.delete(subject);
    }
    // Unrelated work must not delay the rollback once no node is left to try.
    const final = outages.find(({ isFinal }) => isFinal);
    if (final !== undefined) return { state: "reverting", reason: final.reason };
    const isBusy = report.resources.some(
      ({ resource, pending }) => pending !== null && this.#related.has(resource),
    );
    if (!isSettled && (isBusy || now - this.#begun < WATCH_LIMIT_MS)) return undefined;
    for (const { subject, reason, allowedMs } of outages) {
      const since = this.#downSince.get(subject) ?? now;
      this.#downSince.set(subject, since);
      if (now - since >= allowedMs) return { state: "reverting", reason };
    }
    if (outages.length > 0) return undefined;
    this.#wellSince ??= now;
    return now - this.#wellSince >= this.#watch.observeMs ? { state: "kept" } : undefined;
  }

  #noteFailures({ failures }: StatusReport): void {
    for (const failure of [...failures].reverse()) {
      const resource = resourceIdOf(failure.resource);
      const key = `${resource} ${failure.node} ${failure.at}`;
      // Failures are dated in whole seconds.
      const isNew = failure.at + 1_000 > this.#appliedAt && !this.#failures.has(key);
      if (!isNew || !this.#related.has(resource)) continue;
      this.#failures.set(key, { ...failure, resource });
      if (this.#isWatched(resource)) this.#wellSince = undefined;
    }
  }

  #isWatched(resource: string): boolean {
    return this.#watch.resources.some(({ id }) => id === resource);
  }

  #repeatedFailure(): string | undefined {
    const all = [...this.#failures.values()].filter(({ resource }) => this.#isWatched(resource));
    const found = all.findLast(
      ({ resource, node }) =>
        all.filter((each) => each.resource === resource && each.node === node).length >=
        FAILURES_MAX,
    );
    return found && `${found.resource} keeps failing: ${failureWords(found)}`;
  }

  #outageOf(
    { id, instances, wasPromoted }: WatchedResource,
    report: StatusReport,
  ): Outage | undefined {
    const family = this.#families.get(id) ?? [];
    const failures = [...this.#failures.values()];
    const own = failures.findLast(({ resource }) => resource === id);
    const failure = own ?? failures.findLast(({ resource }) => family.includes(resource));
    // A stop that the edit or an operator asks for also explains the stop of its dependents.
    const isIntended = report.resources.some(
      ({ resource, targetRole }) =>
        (targetRole === "Stopped" || (targetRole === "Unpromoted" && failure === undefined)) &&
        (resource === id ||
          (failure === undefined && family.includes(resource) && this.#isWatched(resource))),
    );
    if (isIntended) return undefined;
    const rows = report.resources.filter(({ resource }) => resource === id);
    const serving = rows.filter(isServing);
    const cause = failure
      ? failureWords(failure)
      : (rows[0]?.blocked?.reason ?? rows[0]?.stoppedReason);
    const outage = (what: string, allowedMs: Millis): Outage => ({
      subject: id,
      reason: cause ? `${id} ${what}: ${cause}` : `${id} ${what}`,
      allowedMs,
    });
    if (serving.length === 0) {
      // Without a failure, it may be waiting for a check, an attribute or a promotion.
      const mayAwaitPromotion = this.#watch.resources.some(
        (each) => each.wasPromoted && family.includes(each.id),
      );
      const waitMs = Math.max(this.#watch.observeMs, mayAwaitPromotion ? PROMOTION_MS : 0);
      const isFinal =
        own !== undefined && rows.every(({ whyStopped }) => whyStopped?.code === "NO_NODE");
      return { ...outage("did not return", failure === undefined ? waitMs : 0), isFinal };
    }
    if (wasPromoted && !serving.some(({ role }) => role === "Promoted"))
      return outage("has no promoted instance", PROMOTION_MS);
    const wanted = Math.min(instances, rows.filter(({ orphan }) => !orphan).length);
    if (own === undefined || serving.length >= wanted) return undefined;
    return outage(`returned with ${serving.length} of ${wanted} instances`, 0);
  }

  #serviceOutages({ services = [] }: StatusReport): Outage[] {
    return services
      .filter((each) => this.#watch.services.includes(each.name) && !hasQuorum(each))
      .map(({ name, working, servers }) => ({
        subject: `service ${name}`,
        reason: `service ${name} did not return: ${working} of ${servers.length} servers work`,
        allowedMs: this.#watch.observeMs,
      }));
  }
}

function failureWords({ resource, operation, node, result, exitReason }: FailureReport): string {
  return `${operation} of ${resource} failed on ${node} (${exitReason ?? result})`;
}
