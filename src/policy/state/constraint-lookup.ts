import type { ResourceSet } from "../../model/definition/policy-definition.ts";
import type { Resource } from "./entities.ts";
import { outermost } from "./resource-state.ts";
import type { WorkingSet } from "./working-set.ts";

/** Resolves the names in constraints: resources, templates, tags and clone instances. */

/** Finds a resource by id. The id of a cloned resource refers to the whole clone. */
export function constraintResource(ws: WorkingSet, id: string): Resource | undefined {
  const exact = ws.resourceById.get(id);
  const instance = ws.byBaseId.get(id)?.[0];
  const isFormerPrimitive = exact?.found.orphan && instance?.variant === "group";
  if (exact && !isFormerPrimitive) return exact;
  return instance ? outermost(instance) : undefined;
}

/** The members of a template (its primitives) or tag; undefined if the name is neither. */
export function namedMembers(ws: WorkingSet, id: string): readonly string[] | undefined {
  if (constraintResource(ws, id)) return undefined;
  return ws.templateUsers.get(id) ?? ws.tags.get(id);
}

/** A set with templates and tags replaced by their members. */
export function expandSet(ws: WorkingSet, set: ResourceSet): ResourceSet {
  if (!set.members.some((id) => namedMembers(ws, id))) return set;
  return { ...set, members: set.members.flatMap((id) => namedMembers(ws, id) ?? [id]) };
}

/** Makes a resource set from one name. A tag or template yields a non-sequential set. */
export function setOf(ws: WorkingSet, id: string, options: Partial<ResourceSet>): ResourceSet {
  const members = namedMembers(ws, id);
  if (!members) return { id, members: [id], ...options };
  return { id, members, sequential: "false", ...options };
}

/** The resource, or the instance of a clone, that one end of a constraint names. */
export function constraintEnd(
  ws: WorkingSet,
  constraint: string,
  id: string | undefined,
  instance: string | undefined,
): Resource | undefined {
  const resource = id === undefined ? undefined : constraintResource(ws, id);
  if (!resource) {
    ignored(ws, constraint, `there is no resource ${id ?? "(none named)"}`);
    return undefined;
  }
  if (instance === undefined) return resource;
  const found =
    resource.variant === "clone"
      ? resource.children.find((child) => String(child.instance) === instance)
      : undefined;
  if (!found) ignored(ws, constraint, `${id} has no instance ${instance}`);
  return found;
}

/**
 * Whether a resource is one of several interchangeable instances. Each plan numbers those anew, so a constraint that
 * moves or stops one by its number applies to another in the next plan, without end.
 */
export function isRenumbered({ parent }: Resource): boolean {
  if (parent?.variant !== "clone") return false;
  const { isUnique, max, isMaxWritten } = parent.cloneConfig;
  return !isUnique && (max > 1 || !isMaxWritten);
}

/** The resources of a set, up to the first that does not exist. */
export function setResources(ws: WorkingSet, constraint: string, set: ResourceSet): Resource[] {
  const found: Resource[] = [];
  for (const id of set.members) {
    const resource = constraintResource(ws, id);
    if (!resource) {
      ignored(ws, constraint, `there is no resource ${id}`);
      return found;
    }
    found.push(resource);
  }
  return found;
}

/** Notes that a constraint, or a part of it, has no effect. */
export function ignored(ws: WorkingSet, constraint: string, why: string): void {
  ws.notice("error", "constraint-ignored", `constraint ${constraint} is ignored: ${why}`);
}
