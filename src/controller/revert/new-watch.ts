import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { ChangeWatch, WatchedResource } from "../../model/cluster/change-watch.ts";
import type { CheckSettings, Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { SummaryRow } from "../../model/reports/plan.ts";
import { hasQuorum } from "../../model/reports/service-report.ts";
import { servingInstances } from "../../model/reports/serving-instances.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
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

/** Selects what must work after an edit. `status` is from before the edit, and `changes` is its plan. */
export function newWatch(
  old: Definition,
  next: Definition,
  status: StatusReport,
  changes: readonly SummaryRow[],
): ChangeWatch {
  const [before, after] = [configuredPrimitives(old), configuredPrimitives(next)];
  const checks = [
    ...changedItems(old.checks, next.checks),
    ...changedItems(next.checks, old.checks),
  ];
  const services = changedItems(old.services ?? [], next.services ?? []).filter(({ name }) =>
    status.services?.some((each) => each.name === name && hasQuorum(each)),
  );
  const families = familiesOf(next.policy);
  const affected = [
    ...changes.map(({ resource = "" }) => resourceIdOf(resource)),
    ...editedPrimitives(old, next).map(({ primitive }) => primitive.id),
    ...readersOf(
      next.policy,
      checks.map(({ attribute }) => attribute),
    ),
    ...services.map(({ resource }) => resource),
    ...(differs(old.policy.operationDefaults, next.policy.operationDefaults) ? after.keys() : []),
  ].flatMap((id) => families.get(id) ?? []);
  const removed = [...before].filter(
    ([id]) => !after.has(id) && servingInstances(status, id).length > 0,
  );
  const resources = [...new Set(affected)].flatMap((id): WatchedResource[] => {
    const formerId = before.has(id)
      ? undefined
      : removed.find(([, each]) => mayReplace(after.get(id)!, each))?.[0];
    const serving = servingInstances(status, formerId ?? id);
    if (serving.length === 0) return [];
    const wasPromoted = serving.some(({ role }) => role === "Promoted");
    return [{ id, ...(formerId && { formerId }), instances: serving.length, wasPromoted }];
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

function mayReplace(added: ConfiguredPrimitive, removed: ConfiguredPrimitive): boolean {
  return added.top === removed.top || !differs(added.agent, removed.agent);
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
