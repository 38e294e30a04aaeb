import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { awaitedAction } from "../ordering/awaited-action.ts";
import { ORDER } from "../state/action-flags.ts";
import type { Action, Link, Resource } from "../state/entities.ts";
import { primitivesOf } from "../state/resource-state.ts";
import type { FormerOrder } from "./former-order.ts";

const UPWARD: readonly string[] = ["start", "promote", "monitor"];

/**
 * Removes the links of the current definition by which `next` precedes `first`, as after a reversed order or an
 * exchange of names. Returns false, and removes nothing, if that would not free `first`.
 */
export function dropContraryOrder(first: Action, next: Action, former: FormerOrder): boolean {
  const later = following(next);
  if (!later.has(first)) return true;
  if (following(next, (link) => !isNew(link, former)).has(first)) return false;
  const contrary = [...later]
    .flatMap(downwardLinks)
    .filter((link) => isNew(link, former) && following(link.next).has(first));
  for (const link of contrary) link.flags = ORDER.none;
  return true;
}

/** An action, and the stops and demotions that are ordered after it. */
function following(from: Action, isFollowed = (_: Link): boolean => true): Set<Action> {
  const found = new Set([from]);
  for (const action of found) {
    for (const link of downwardLinks(action)) if (isFollowed(link)) found.add(link.next);
  }
  return found;
}

/** A constraint is still linked to the beginning of a group's or clone's task, but waits for its end. */
function downwardLinks(action: Action): Link[] {
  const { resource } = action;
  const tasks = resource?.variant === "primitive" ? [] : ["stop", "stopped", "demote", "demoted"];
  const related = tasks.flatMap((task) => resource?.actions.tasks.get(task) ?? []);
  const links: Link[] = [];
  for (const source of new Set([action, ...related])) {
    for (let link = source.firstAfter; link; link = link.newerAfter) {
      if (link.flags === ORDER.none || UPWARD.includes(link.next.task)) continue;
      if (awaitedAction(link) === action) links.push(link);
    }
  }
  return links;
}

/** Links between a group or clone and its members never count: they keep a promotion after the demotion. */
function isNew({ first, next }: Link, former: FormerOrder): boolean {
  const [earlier, later] = [idsIn(first.resource), idsIn(next.resource)];
  if (earlier.some((id) => later.includes(id))) return false;
  return later.some((id) => {
    const before = former.stoppedBefore(id);
    return earlier.some((each) => !before.has(each));
  });
}

function idsIn(resource: Resource | undefined): string[] {
  const primitives = resource === undefined ? [] : primitivesOf(resource);
  return [...new Set(primitives.map(({ baseId }) => resourceIdOf(baseId)))];
}
