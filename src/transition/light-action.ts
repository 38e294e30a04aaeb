import { parseBoolean } from "../core/written-boolean.ts";
import type { PlanAction } from "../model/reports/plan.ts";

/**
 * The number of light actions allowed in place of one agent run. It is limited because each needs a
 * process after all if the address helper is missing or slow.
 */
export const LIGHT_PER_HEAVY = 8;

const OPERATIONS = ["start", "stop", "monitor"];

/**
 * Whether the node can execute the action without starting a process, as it does for addresses
 * (quick-vip.ts). Clients wait for these actions even when a loaded node is throttled.
 */
export function isLight({ kind, agent, operation, params = {} }: PlanAction): boolean {
  if (kind !== "resource" || !OPERATIONS.includes(operation)) return false;
  if (agent?.provider !== "paceline" || agent.type !== "vip") return false;
  const { routes = "", rules = "", duplicate_check: check = "after" } = params;
  const checksBeforeStart = check.toLowerCase() !== "after" && parseBoolean(check) === undefined;
  return !checksBeforeStart && `${routes}${rules}`.trim() === "";
}

/** Actions in a lane share a limit. Each node has one lane for light actions and one for the rest. */
export function laneOf(action: PlanAction): string {
  return `${isLight(action)} ${action.node}`;
}
