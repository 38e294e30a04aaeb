import type {
  AgentName,
  OperationDefinition,
  PrimitiveDefinition,
} from "../../model/definition/policy-definition.ts";

/** The monitor interval of a resource without `operations`. */
export const DEFAULT_MONITOR_INTERVAL = "10s";
/** Recurring operations are identified by name and interval, so a second role needs another interval. */
const DEFAULT_UNPROMOTED_INTERVAL = "11s";

/**
 * Adds a default monitor, so that failures are detected. Pacemaker adds none; `operations: []`
 * selects that behaviour.
 */
export function withDefaultMonitors(
  primitive: PrimitiveDefinition,
  agent: AgentName | undefined,
  promotable: boolean,
): PrimitiveDefinition {
  if (agent === undefined || agent.class === "stonith") return primitive;
  // A remote connection has its own monitoring.
  if (agent.provider === "pacemaker" && agent.type === "remote") return primitive;
  const operations = promotable
    ? [
        monitor(primitive.id, DEFAULT_MONITOR_INTERVAL, "Promoted"),
        monitor(primitive.id, DEFAULT_UNPROMOTED_INTERVAL, "Unpromoted"),
      ]
    : [monitor(primitive.id, DEFAULT_MONITOR_INTERVAL)];
  return { ...primitive, operations };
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
