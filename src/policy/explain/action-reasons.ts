import { ACT, ORDER } from "../state/action-flags.ts";
import type { Action, Resource } from "../state/entities.ts";
import { ROLE } from "../state/roles.ts";
import { describeCause, nodeProblem } from "./reason-text.ts";

/** Default reasons for routine actions, and reasons why actions are unrunnable. */

/** Returns the reason recorded during planning, or else the default for the action's task. */
export function reasonOf(action: Action): string {
  if (action.reason !== undefined) return action.reason;
  const { resource } = action;
  if (resource === undefined) return CLUSTER[action.task] ?? "the cluster needs it";
  return PURPOSE[action.task]?.(action, resource) ?? "its state requires it";
}

const CLUSTER: Readonly<Record<string, string>> = {
  do_shutdown: "the node is shutting down",
  stonith: "the state of its resources is unknown",
};

const PURPOSE: Readonly<Record<string, (action: Action, resource: Resource) => string>> = {
  start: ({ node }, { found: { runningOn } }) => {
    if (runningOn.length === 0) return "it should run there";
    if (node !== undefined && runningOn.includes(node)) return "it is restarted";
    return `it moves from ${runningOn.map(({ name }) => name).join(" and ")}`;
  },
  stop: ({ node }, { assignment, found }) => {
    if (assignment.node === undefined) return "it should not run anywhere";
    if (assignment.node !== node) return `it moves to ${assignment.node.name}`;
    return found.failed ? "it failed" : "it is restarted";
  },
  promote: () => "it should be promoted there",
  demote: ({ node }, { assignment }) => {
    if (assignment.node !== node) return "it is stopped there";
    return assignment.nextRole === ROLE.promoted
      ? "it is demoted and promoted again"
      : "it should no longer be promoted";
  },
  monitor: ({ intervalMs, expectedRc }) => {
    if (intervalMs === 0) return "its state there is unknown";
    return expectedRc === 7 ? "it must not run there" : "it should be monitored there";
  },
  notify: ({ notification }) => {
    const what = notification ? `${notification.type}-${notification.operation}` : "notify";
    return `every instance is notified (${what})`;
  },
  cancel: () => "it is no longer wanted",
  migrate_to: (_action, { assignment }) =>
    `it migrates to ${assignment.node?.name ?? "another node"}`,
  migrate_from: (_action, { found }) =>
    `it migrates from ${found.runningOn[0]?.name ?? "another node"}`,
  reload: () => "its parameters have changed",
  "reload-agent": () => "its parameters have changed",
  clear_failcount: () => "its failures no longer apply",
  lrm_delete: () => "its history there is out of date",
};

/** Explains why a required action is unrunnable. */
export function obstacleOf(action: Action, seen: ReadonlySet<Action> = new Set()): string {
  const { reason, resource, node } = action;
  if (resource !== undefined && !resource.managed) {
    return resource.blocked ? "it is blocked" : "it is unmanaged";
  }
  if (reason !== undefined) return reason;
  if (node === undefined) return "no node may run it";
  const problem = nodeProblem(node);
  if (problem !== undefined) return problem;
  const first = blockingInput(action, seen);
  if (first === undefined) return "an action that it depends on cannot run";
  if (first.resource !== resource) return describeCause(first).impossible;
  return obstacleOf(first, new Set([...seen, action]));
}

/** Finds an unrunnable predecessor, preferring one of the same resource. */
function blockingInput(action: Action, seen: ReadonlySet<Action>): Action | undefined {
  let found: Action | undefined;
  for (let link = action.firstBefore; link; link = link.newerBefore) {
    const { first, flags } = link;
    if (first.is(ACT.runnable) || first.is(ACT.optional) || seen.has(first)) continue;
    if (!(flags & BLOCKING)) continue;
    if (first.resource !== undefined && first.resource === action.resource) return first;
    found ??= first;
  }
  return found;
}

const BLOCKING =
  ORDER.unrunnableFirstBlocks |
  ORDER.minRunnable |
  ORDER.restart |
  ORDER.firstImpliesNext |
  ORDER.nextImpliesFirst;
