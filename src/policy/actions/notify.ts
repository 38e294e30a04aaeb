import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { ACT, type Notification, ORDER } from "../state/action-flags.ts";
import { findByTask, orderActions, resourceAction } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { primitivesOf, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { Notifications, NotifiedTask } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Clone notifications (OCF action `notify`): all active instances are notified before and after an
 * operation on any instance. The sequence for each operation of a clone is:
 *
 *   pre -> notify each -> preDone -> operation -> complete -> post -> notify each -> postDone
 */

interface Entry {
  readonly resource: Resource;
  readonly node: Node | undefined;
}

/** The instances grouped by role and by planned action, for the agents' environment. */
interface NotifyData {
  readonly lists: Map<string, Entry[]>;
  readonly environment: Record<string, string>;
}

/** The notifications for one operation of a clone. */
interface Announcement {
  readonly marks: Notifications;
  readonly data: NotifyData;
}

function mark(
  ws: WorkingSet,
  clone: Resource,
  action: Action,
  task: string,
  type: Notification["type"],
): Action {
  const what = { ...clone.task(task), slot: `${type}_notify_${action.task}_0` };
  const created = resourceAction(ws, what, undefined, action.is(ACT.optional));
  created.set(ACT.pseudo);
  created.notification = { type, operation: action.task };
  return created;
}

function setRunnable(action: Action, runnable: boolean): void {
  if (runnable) action.set(ACT.runnable);
  else action.clear(ACT.runnable);
}

/** Creates the pseudo-actions around an operation of a clone that has `notify: true`. */
function createPseudoActions(
  ws: WorkingSet,
  clone: Resource,
  task: NotifiedTask,
  action: Action | undefined,
  complete: Action | undefined,
): Notifications | undefined {
  if (!clone.config.notify) return undefined;
  const marks: Notifications = { task };
  if (action) {
    marks.pre = mark(ws, clone, action, "notify", "pre");
    marks.preDone = mark(ws, clone, action, "notified", "confirmed-pre");
    marks.pre.set(ACT.runnable);
    marks.preDone.set(ACT.runnable);
    orderActions(marks.pre, marks.preDone, ORDER.ordered);
    orderActions(marks.preDone, action, ORDER.ordered);
  }
  if (complete) {
    marks.post = mark(ws, clone, complete, "notify", "post");
    marks.postDone = mark(ws, clone, complete, "notified", "confirmed-post");
    marks.post.priority = INFINITY_SCORE;
    marks.postDone.priority = INFINITY_SCORE;
    setRunnable(marks.post, complete.is(ACT.runnable));
    setRunnable(marks.postDone, complete.is(ACT.runnable));
    orderActions(complete, marks.post, ORDER.firstImpliesNext);
    orderActions(marks.post, marks.postDone, ORDER.firstImpliesNext);
  }
  if (action && complete) orderActions(marks.preDone, marks.post, ORDER.ordered);
  return marks;
}

function notificationsOf(ws: WorkingSet, clone: Resource): Map<NotifiedTask, Notifications> {
  let all = ws.notifications.get(clone);
  if (!all) {
    all = new Map();
    ws.notifications.set(clone, all);
  }
  return all;
}

/** Creates the notification pseudo-actions for a clone's start and stop. */
export function createCloneNotifications(
  ws: WorkingSet,
  clone: Resource,
  {
    start,
    started,
    stop,
    stopped,
  }: Readonly<Record<"start" | "started" | "stop" | "stopped", Action>>,
): void {
  if (!clone.config.notify) return;
  const all = notificationsOf(ws, clone);
  if (!all.has("start")) all.set("start", createPseudoActions(ws, clone, "start", start, started)!);
  if (all.has("stop")) return;
  all.set("stop", createPseudoActions(ws, clone, "stop", stop, stopped)!);
  orderActions(all.get("stop")?.postDone, all.get("start")?.pre, ORDER.ordered);
}

/** Creates the notification pseudo-actions for a clone's promotion and demotion. */
export function createPromotionNotifications(
  ws: WorkingSet,
  clone: Resource,
  {
    promote,
    promoted,
    demote,
    demoted,
  }: Readonly<Record<"promote" | "promoted" | "demote" | "demoted", Action>>,
): void {
  if (!clone.config.notify) return;
  const all = notificationsOf(ws, clone);
  if (!all.has("promote"))
    all.set("promote", createPseudoActions(ws, clone, "promote", promote, promoted)!);
  if (all.has("demote")) return;
  all.set("demote", createPseudoActions(ws, clone, "demote", demote, demoted)!);
  const order: readonly [NotifiedTask, NotifiedTask][] = [
    ["stop", "promote"],
    ["start", "promote"],
    ["demote", "promote"],
    ["demote", "start"],
    ["demote", "stop"],
  ];
  for (const [first, next] of order) {
    orderActions(all.get(first)?.postDone, all.get(next)?.pre, ORDER.ordered);
  }
}

function add(data: NotifyData, list: string, entry: Entry): void {
  const entries = data.lists.get(list);
  if (entries) entries.push(entry);
  else data.lists.set(list, [entry]);
}

const STATE_LISTS: Readonly<Record<number, readonly string[]>> = {
  [ROLE.stopped]: ["inactive"],
  [ROLE.started]: ["active"],
  [ROLE.unpromoted]: ["unpromoted", "active"],
  [ROLE.promoted]: ["promoted", "active"],
};

function collect(resource: Resource, withActions: boolean, data: NotifyData): void {
  for (const primitive of primitivesOf(resource)) {
    const entry = { resource: primitive, node: primitive.found.runningOn[0] };
    for (const list of STATE_LISTS[primitive.found.role] ?? []) add(data, list, entry);
    if (!withActions) continue;
    for (const task of ["start", "stop", "promote", "demote"]) {
      for (const action of primitive.actions.tasks.get(task) ?? []) {
        if (action.is(ACT.optional) || !action.node) continue;
        const implied = task === "stop" && action.node.unclean;
        if (!implied && !action.is(ACT.runnable)) continue;
        add(data, task, { resource: primitive, node: action.node });
      }
    }
  }
}

function fillEnvironment(ws: WorkingSet, clone: Resource, data: NotifyData): void {
  const tasks = [
    "stop",
    "start",
    "demote",
    "promote",
    "active",
    "unpromoted",
    "promoted",
    "inactive",
  ];
  for (const list of tasks) {
    const entries = [...(data.lists.get(list) ?? [])].sort((a, b) =>
      a.resource.id < b.resource.id ? -1 : 1,
    );
    const once = entries.filter((e, i) => i === 0 || e.resource !== entries[i - 1]!.resource);
    const resources = once.map((e) => e.resource.id).join(" ") || " ";
    const nodes = once.map((e) => e.node?.name ?? "").join(" ") || " ";
    for (const name of ALIASES[list] ?? [list]) {
      data.environment[`notify_${name}_resource`] = resources;
      if (list !== "inactive") data.environment[`notify_${name}_uname`] = nodes;
    }
  }
  const available = ws.nodes
    .filter((node) => clone.assignment.allowed.has(node.index))
    .map((node) => node.name);
  data.environment["notify_available_uname"] = available.sort().join(" ") || " ";
  data.environment["notify_all_uname"] = ws.nodes.map((node) => node.name).join(" ");
  if (clone.config.attributeTarget !== "host") return;
  const hosts = ws.nodes.map((node) => node.connection?.container?.found.runningOn[0] ?? node);
  data.environment["notify_all_hosts"] = hosts.map((host) => host.name).join(" ");
}

/** Agents from before OCF 1.1 know the roles by their old names. */
const ALIASES: Readonly<Record<string, readonly string[]>> = {
  promoted: ["promoted", "master"],
  unpromoted: ["unpromoted", "slave"],
};

function isHealthy({ resource, node }: Entry): boolean {
  return !resource.found.failed && node?.online === true && !node.unclean;
}

/** Creates one instance's notify action between the two `pre` or the two `post` pseudo-actions. */
function notifyInstance(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  type: "pre" | "post",
  { marks, data }: Announcement,
): Action | undefined {
  const { task } = marks;
  const [before, done] = type === "pre" ? [marks.pre, marks.preDone] : [marks.post, marks.postDone];
  if (!before || !done || !node.online || !before.is(ACT.runnable)) return undefined;
  const what = { ...resource.task("notify"), slot: `${type}_notify_${task}_0` };
  const action = resourceAction(ws, what, node, before.is(ACT.optional));
  action.notification = { type, operation: task };
  action.meta = {
    ...action.meta,
    ...data.environment,
    notify_type: type,
    notify_operation: task,
    notify_key_type: type,
    notify_key_operation: before.notification?.operation ?? task,
    ...(task === "demote" && data.lists.get(task)?.every(isHealthy) && { notify_planned: "true" }),
  };
  orderActions(before, action, ORDER.ordered);
  orderActions(action, done, ORDER.ordered);
  return action;
}

function notifyAfter(
  ws: WorkingSet,
  resource: Resource,
  node: Node,
  announcement: Announcement,
): void {
  const { postDone } = announcement.marks;
  const action = notifyInstance(ws, resource, node, "post", announcement);
  if (action) action.priority = INFINITY_SCORE;
  if (!postDone) return;
  for (const monitor of resource.actions.all) {
    if (monitor.intervalMs > 0 && monitor.task !== "cancel")
      orderActions(postDone, monitor, ORDER.ordered);
  }
}

function notifyDown(ws: WorkingSet, resource: Resource, announcement: Announcement): void {
  const { task } = announcement.marks;
  const stop = findByTask(resource.actions, "stop");
  for (const node of resource.found.runningOn) {
    if (stop?.is(ACT.pseudo) && (node.unclean || node.remoteRequiresReset)) continue;
    notifyInstance(ws, resource, node, "pre", announcement);
    if (task === "demote" || !stop || stop.is(ACT.optional)) {
      notifyAfter(ws, resource, node, announcement);
    }
  }
}

function notifyUp(ws: WorkingSet, resource: Resource, announcement: Announcement): void {
  const start = findByTask(resource.actions, "start");
  const connection = start?.node?.connection;
  const remoteStart = connection && findByTask(connection.actions, "start");
  if (remoteStart && !remoteStart.is(ACT.runnable)) return;
  const node = resource.assignment.node;
  if (!node) return;
  if (announcement.marks.task !== "start" || !start || start.is(ACT.optional)) {
    notifyInstance(ws, resource, node, "pre", announcement);
  }
  notifyAfter(ws, resource, node, announcement);
}

function createFor(ws: WorkingSet, resource: Resource, announcement: Announcement): void {
  const { marks, data } = announcement;
  for (const primitive of primitivesOf(resource)) {
    for (const task of ["start", "stop", "promote", "demote"]) {
      for (const action of primitive.actions.tasks.get(task) ?? []) {
        if (action.is(ACT.optional) || !action.node) continue;
        action.meta = { ...action.meta, ...data.environment };
      }
    }
    // A stop may be implied by fencing, so it is announced without being on the list.
    if (marks.task !== "stop" && !data.lists.has(marks.task)) continue;
    const down = marks.task === "stop" || marks.task === "demote";
    if (down && primitive.found.role !== ROLE.stopped) notifyDown(ws, primitive, announcement);
    if (!down && primitive.assignment.nextRole !== ROLE.stopped)
      notifyUp(ws, primitive, announcement);
  }
}

/** Creates a clone's notify actions. Must run after the orderings have been applied. */
export function expandNotifications(ws: WorkingSet, clone: Resource): void {
  const all = ws.notifications.get(clone);
  if (!all) return;
  for (const task of ["start", "stop", "promote", "demote"] as const) {
    const marks = all.get(task);
    if (!marks) continue;
    const data: NotifyData = { lists: new Map(), environment: {} };
    collect(clone, true, data);
    fillEnvironment(ws, clone, data);
    if (data.lists.has(task)) {
      for (const each of [marks.pre, marks.preDone, marks.post, marks.postDone]) {
        each?.clear(ACT.optional);
      }
    }
    createFor(ws, clone, { marks, data });
    if (!data.lists.has(task)) notifyOfInherited(ws, clone, marks);
  }
}

/**
 * Sends the notifications that follow a start or promotion of an earlier DC, if the instance keeps that role. Stops
 * and demotions are left out: a node that returns from a partition may report them after its successor's promotion.
 */
function notifyOfInherited(ws: WorkingSet, clone: Resource, marks: Notifications): void {
  const { task } = marks;
  if (ws.unnotified.length === 0 || (task !== "start" && task !== "promote")) return;
  const [before, after] =
    task === "start" ? [ROLE.stopped, ROLE.started] : [ROLE.unpromoted, ROLE.promoted];
  const data: NotifyData = { lists: new Map(), environment: {} };
  const active: [Resource, Node][] = [];
  for (const resource of primitivesOf(clone)) {
    const { role, failed, runningOn } = resource.found;
    const [node] = runningOn;
    const isServing = node !== undefined && !failed && resource.managed;
    const hasChanged =
      isServing &&
      Math.min(role, resource.assignment.nextRole) >= after &&
      ws.unnotified.some(
        (each) =>
          each.operation === task &&
          each.node === node.name &&
          [resource.id, resource.baseId].includes(each.resource),
      );
    // The lists describe the state before the operation.
    const lists = hasChanged ? [task, ...STATE_LISTS[before]!] : STATE_LISTS[role];
    for (const list of lists ?? []) add(data, list, { resource, node });
    if (isServing && resource.assignment.node === node) active.push([resource, node]);
  }
  if (!data.lists.has(task)) return;
  fillEnvironment(ws, clone, data);
  for (const each of [marks.post, marks.postDone]) each?.clear(ACT.optional);
  for (const [resource, node] of active) notifyAfter(ws, resource, node, { marks, data });
}

/** A stop implied by fencing is announced after the fencing. */
export function orderNotificationsAfterFencing(
  ws: WorkingSet,
  stop: Action,
  resource: Resource,
  fencing: Action,
): void {
  const marks = createPseudoActions(ws, resource, "stop", undefined, fencing);
  if (!marks) return;
  const data: NotifyData = { lists: new Map(), environment: {} };
  collect(resource, false, data);
  data.environment["notify_stop_resource"] = resource.id;
  data.environment["notify_stop_uname"] = stop.node?.name ?? "";
  createFor(ws, topOf(resource), { marks, data });
}
