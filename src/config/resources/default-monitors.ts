import { parseDuration } from "../../core/written-duration.ts";
import type {
  AgentName,
  OperationDefinition,
  PrimitiveDefinition,
} from "../../model/definition/policy-definition.ts";

/** The values of a boolean option under all outcomes of its rules. */
export type PossibleFlags = readonly (boolean | undefined)[];

/** The monitor interval of a resource without `operations`. */
export const DEFAULT_MONITOR_INTERVAL = "10s";
/** Recurring operations are identified by name and interval, so a second role needs another interval. */
export const DEFAULT_UNPROMOTED_INTERVAL = "11s";

/**
 * Adds a default monitor, so that failures are detected. Pacemaker adds none; `operations: []`
 * selects that behaviour. `promotable` has the possible values of that option for its clone.
 */
export function withDefaultMonitors(
  primitive: PrimitiveDefinition,
  agent: AgentName | undefined,
  promotable: PossibleFlags,
): PrimitiveDefinition {
  if (agent === undefined || agent.class === "stonith") return primitive;
  // A remote connection has its own monitoring.
  if (agent.provider === "pacemaker" && agent.type === "remote") return primitive;
  return { ...primitive, operations: monitorsFor(primitive.id, promotable) };
}

function monitorsFor(id: string, promotable: PossibleFlags): OperationDefinition[] {
  if (!promotable.includes(true)) return [monitor(id, DEFAULT_MONITOR_INTERVAL)];
  // A monitor without a role also runs while a rule makes the clone an ordinary one.
  const otherRole = promotable.every((value) => value) ? "Unpromoted" : undefined;
  return [
    monitor(id, DEFAULT_MONITOR_INTERVAL, "Promoted"),
    monitor(id, DEFAULT_UNPROMOTED_INTERVAL, otherRole),
  ];
}

/** Providers limit the rate of calls. The monitor of the Stopped role tests the access of the other nodes. */
const PROVIDER_MONITORS = [{ seconds: 30 }, { seconds: 120, role: "Stopped" }];

/** Adds the monitors that a provider address lacks, even if it has other operations: they keep the address here. */
export function withProviderMonitors(
  primitive: PrimitiveDefinition,
  inherited: readonly OperationDefinition[],
): PrimitiveDefinition {
  const given = [...inherited, ...primitive.operations]
    .filter(({ name }) => name === "monitor")
    .map(({ interval, options }) => ({
      ms: parseDuration(interval ?? "0"),
      isStopped: options.get("role")?.toLowerCase() === "stopped",
    }));
  const added = PROVIDER_MONITORS.flatMap(({ seconds, role }) => {
    if (given.some(({ ms, isStopped }) => ms !== 0 && isStopped === (role === "Stopped")))
      return [];
    const isTaken = given.some(({ ms }) => ms === seconds * 1_000);
    return monitor(primitive.id, `${isTaken ? seconds + 1 : seconds}s`, role);
  });
  return { ...primitive, operations: [...primitive.operations, ...added] };
}

function monitor(resource: string, interval: string, role?: string): OperationDefinition {
  return {
    id: `${resource}-monitor-interval-${interval}`,
    name: "monitor",
    interval,
    options: new Map(role === undefined ? [] : [["role", role]]),
    meta: [],
    params: [],
  };
}
