import { ACT } from "../state/action-flags.ts";
import { findByTask } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { instancesOf } from "../state/resource-state.ts";

/**
 * Returns an action's flags. For a group, clone or bundle they are computed from the members (on
 * `node`, if given), and the action is updated to match.
 */
export function actionFlags(action: Action, node: Node | undefined): number {
  const resource = action.resource;
  if (!resource) return action.flags;
  switch (resource.variant) {
    case "primitive":
      return action.flags;
    case "group":
      return groupActionFlags(action, node);
    case "clone":
      return collectiveActionFlags(action, instancesOf(resource), node);
    case "bundle":
      return bundleActionFlags(action, node);
  }
}

/** A group's pseudo-action is required if any member's action is, and runnable only if all are. */
function groupActionFlags(action: Action, node: Node | undefined): number {
  let flags = ACT.optional | ACT.runnable | ACT.pseudo;
  for (const member of action.resource!.children) {
    const task = instanceTaskOf(member, action.task);
    const same = findByTask(member.actions, task, node);
    if (same) {
      const own = actionFlags(same, node);
      if (flags & ACT.optional && !(own & ACT.optional)) {
        flags &= ~ACT.optional;
        action.clear(ACT.optional);
      }
      if (task !== action.task && flags & ACT.runnable && !(own & ACT.runnable)) {
        flags &= ~ACT.runnable;
        action.clear(ACT.runnable);
      }
    } else if (task !== "stop" && task !== "demote") {
      flags &= ~ACT.runnable;
    }
  }
  return flags;
}

/** A collective's pseudo-action is required if any instance's action is, and runnable if any is. */
function collectiveActionFlags(
  action: Action,
  instances: readonly Resource[],
  node: Node | undefined,
): number {
  const task = instanceTask(action);
  let flags = ACT.optional | ACT.runnable | ACT.pseudo;
  let anyRunnable = false;
  for (const instance of instances) {
    const own = instance.variant === "primitive" ? node : undefined;
    const same = findByTask(instance.actions, task, own);
    if (!same) continue;
    const instanceFlags = actionFlags(same, node);
    if (flags & ACT.optional && !(instanceFlags & ACT.optional)) {
      flags &= ~ACT.optional;
      action.clear(ACT.optional);
    }
    if (instanceFlags & ACT.runnable) anyRunnable = true;
  }
  if (!anyRunnable) {
    flags &= ~ACT.runnable;
    if (!node) action.clear(ACT.runnable);
  }
  return flags;
}

const INSIDE = new Set(["notify", "notified", "promote", "promoted", "demote", "demoted"]);

/**
 * Promotions and notifications take their flags from the contained resource, other actions from the
 * containers.
 */
function bundleActionFlags(action: Action, node: Node | undefined): number {
  const bundle = action.resource!;
  const inner = bundle.bundle?.childClone;
  const task = inner ? instanceTaskOf(inner, action.task) : action.task;
  const members = inner && INSIDE.has(task) ? inner.children : instancesOf(bundle);
  return collectiveActionFlags(action, members, node);
}

const ATOMIC: Readonly<Record<string, string>> = {
  running: "start",
  stopped: "stop",
  promoted: "promote",
  demoted: "demote",
};

/** Returns the instances' task for an action of their collective. */
export function instanceTask(action: Action): string {
  const task = action.notification?.operation ?? action.task;
  const instance = action.resource ? instancesOf(action.resource)[0] : undefined;
  return instance ? instanceTaskOf(instance, task) : task;
}

/** Maps a parent's task to the member's. For a primitive, `running` becomes `start`. */
function instanceTaskOf(member: Resource, task: string): string {
  return member.variant === "primitive" ? (ATOMIC[task] ?? task) : task;
}
