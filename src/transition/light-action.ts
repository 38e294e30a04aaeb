import { parseBoolean } from "../core/written-boolean.ts";
import type { PlanAction } from "../model/plan.ts";

/**
 * So many of them a node is given where it would get one agent. Not all: where the helper that sets addresses is missing
 * or late, each takes a process after all.
 */
export const LIGHT_PER_HEAVY = 8;

const OPERATIONS = ["start", "stop", "monitor"];

/**
 * Whether a node does this without starting a process, as it does with addresses (src/io/addresses/quick-vip.ts). Clients
 * wait for them, also where the node is loaded and gets little to do.
 */
export function isLight({ kind, agent, operation, params = {} }: PlanAction): boolean {
  if (kind !== "resource" || !OPERATIONS.includes(operation)) return false;
  if (agent?.provider !== "paceline" || agent.type !== "vip") return false;
  const { routes = "", rules = "", duplicate_check: check = "after" } = params;
  const looksBefore = check.toLowerCase() !== "after" && parseBoolean(check) === undefined;
  return !looksBefore && `${routes}${rules}`.trim() === "";
}

/** Actions of one lane share a limit: the light ones of a node, or its others. */
export function laneOf(action: PlanAction): string {
  return `${isLight(action)} ${action.node}`;
}
