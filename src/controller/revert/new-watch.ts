import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { ChangeWatch, WatchedResource } from "../../model/cluster/change-watch.ts";
import type { CheckSettings, Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Plan, SummaryRow } from "../../model/reports/plan.ts";
import { hasQuorum } from "../../model/reports/service-report.ts";
import { servingInstances } from "../../model/reports/serving-instances.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { likeliestPredecessor } from "../../model/succession/resource-likeness.ts";
import { resourceTraits } from "../../model/succession/resource-traits.ts";
import { servedAfter } from "../forecast/plan-outcome.ts";
import {
  type ConfiguredPrimitive,
  configuredPrimitives,
  differs,
  editedPrimitives,
  familiesOf,
  readersOf,
} from "./edit-scope.ts";

/** Added to the time that the slowest monitor or check needs to notice a failure. */
const OBSERVE_MARGIN_MS: Millis = 5_000;
const OBSERVE_MAX_MS: Millis = 120_000;

/** The cluster without the edit: its state, and the plan that it would carry out. */
export interface Unedited {
  readonly status: StatusReport;
  readonly plan: Plan;
}

/** Selects what must work after an edit, whose plan is `changes`: whatever would have worked without it. */
export function newWatch(
  old: Definition,
  next: Definition,
  unedited: Unedited,
  changes: readonly SummaryRow[],
): ChangeWatch {
  const [before, after] = [configuredPrimitives(old), configuredPrimitives(next)];
  const { status, plan } = unedited;
  const expected = expectedService(unedited);
  const checks = [
    ...changedItems(old.checks, next.checks),
    ...changedItems(next.checks, old.checks),
  ];
  const services = changedItems(old.services ?? [], next.services ?? []).filter(({ name }) =>
    status.services?.some((each) => each.name === name && hasQuorum(each)),
  );
  const families = familiesOf(next.policy);
  const affected = [
    // An edit that cancels a planned start leaves no trace in its own plan.
    ...[...changes, ...plan.summary].map(({ resource = "" }) => resourceIdOf(resource)),
    ...editedPrimitives(old, next).map(({ primitive }) => primitive.id),
    ...readersOf(
      next.policy,
      checks.map(({ attribute }) => attribute),
    ),
    ...services.map(({ resource }) => resource),
    ...(differs(old.policy.operationDefaults, next.policy.operationDefaults) ? after.keys() : []),
  ].flatMap((id) => families.get(id) ?? []);
  const removed = [...before.keys()]
    .filter((id) => !after.has(id) && expected(id).instances > 0)
    .map((id) => resourceTraits(old.policy).get(id)!);
  const resources = [...new Set(affected)].flatMap((id): WatchedResource[] => {
    const formerId = before.has(id)
      ? undefined
      : likeliestPredecessor(removed, resourceTraits(next.policy).get(id)!, "same-group")?.id;
    const service = expected(formerId ?? id);
    return service.instances === 0 ? [] : [{ id, ...(formerId && { formerId }), ...service }];
  });
  const serverChecks = services.flatMap(({ servers }) =>
    servers.flatMap(({ check }) => check ?? []),
  );
  const slowest = Math.max(
    0,
    ...resources.map(({ id }) => monitorMs(after.get(id)!)),
    ...[...checks, ...serverChecks].map(checkMs),
  );
  const isEmpty = resources.length + services.length === 0;
  return {
    state: "watching",
    resources,
    services: services.map(({ name }) => name),
    observeMs: isEmpty ? 0 : Math.min(OBSERVE_MAX_MS, slowest + OBSERVE_MARGIN_MS),
  };
}

/** Counts the instances that serve now or after the plan. One that is restarting or moving serves only after it. */
function expectedService({
  status,
  plan,
}: Unedited): (id: string) => Pick<WatchedResource, "instances" | "wasPromoted"> {
  const served = servedAfter(plan);
  return (id) => {
    const serving = servingInstances(status, id);
    const planned = plan.placements.filter(
      ({ resource, next }) =>
        served.has(id) && resourceIdOf(resource) === id && next.role !== "Stopped",
    );
    return {
      instances: Math.max(serving.length, planned.length),
      wasPromoted: served.get(id) === "Promoted" || serving.some(({ role }) => role === "Promoted"),
    };
  };
}

function changedItems<Item extends { readonly name: string }>(
  old: readonly Item[],
  next: readonly Item[],
): Item[] {
  return next.filter((item) =>
    differs(
      old.find(({ name }) => name === item.name),
      item,
    ),
  );
}

/** The interval of the most frequent monitor; 0 without one. */
function monitorMs({ primitive, template }: ConfiguredPrimitive): Millis {
  const intervals = [...primitive.operations, ...(template?.operations ?? [])]
    .map(({ name, interval }) => (name === "monitor" ? (parseDuration(interval) ?? 0) : 0))
    .filter((ms) => ms > 0);
  return intervals.length === 0 ? 0 : Math.min(...intervals);
}

function checkMs(check: Pick<CheckSettings, "rise" | "fall" | "intervalMs" | "timeoutMs">): Millis {
  return Math.max(check.rise, check.fall) * (check.intervalMs + check.timeoutMs);
}
