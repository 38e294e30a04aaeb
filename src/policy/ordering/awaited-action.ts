import { findBySlot } from "../state/action-index.ts";
import type { Action, Link, Resource } from "../state/entities.ts";
import { isAncestor, isBundled, isClone } from "../state/resource-state.ts";

/** For an unrelated resource, "after the clone's start" means after all instances have started. */
export function awaitedAction({ first, next }: Link): Action {
  const resource = first.resource;
  if (!resource || !next.resource || resource === next.resource) return first;
  if (resource.variant === "primitive" || next.resource.parent === resource) return first;
  if (isAncestor(resource, next.resource)) return first;
  return successAction(first, resource) ?? first;
}

/** The pseudo-action that ends each task of a group or clone. */
const SUCCESS_OF: Readonly<Record<string, string>> = {
  start: "running",
  stop: "stopped",
  promote: "promoted",
  demote: "demoted",
};
const SUCCESSES = new Set(Object.values(SUCCESS_OF));

/** Returns the pseudo-action that marks the completion of a task, including its notifications. */
function successAction(first: Action, resource: Resource): Action | undefined {
  if (first.intervalMs > 0 || first.notification !== undefined) return undefined;
  const done = SUCCESS_OF[first.task] ?? (SUCCESSES.has(first.task) ? first.task : undefined);
  if (!done) return undefined;
  // The contained resource may have notifications, but the bundle has no pseudo-action for them.
  if (resource.bundle) {
    if (resource.config.notify || resource.bundle.childClone?.config.notify) return undefined;
  }
  if (resource.config.notify && (isClone(resource) || isBundled(resource))) {
    return findBySlot(resource.actions, `confirmed-post_notify_${done}_0`);
  }
  return findBySlot(resource.actions, `${done}_0`);
}
