import { mergeSets } from "../rules/merge-sets.ts";
import type { Resource } from "../state/entities.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { ruleInput } from "./rule-input.ts";

/**
 * Merges a resource's meta attributes (Pacemaker Explained, "Resource Meta-Attributes"). In order
 * of precedence: its own, its ancestors' explicit ones (nearest first), the defaults, and the
 * parent's effective ones. A resource with an explicit stickiness does not inherit `failback` from
 * the defaults, which would override it.
 */
export function resourceMeta(ws: WorkingSet, resource: Resource): Map<string, string> {
  const meta = new Map<string, string>();
  const input = ruleInput(
    ws,
    resource.config.agent === undefined ? {} : { agent: resource.config.agent },
  );
  mergeSets(meta, resource.config.definition?.meta ?? [], input);
  for (let up = resource.parent; up !== undefined; up = up.parent) {
    mergeSets(meta, up.config.definition?.meta ?? [], input);
  }
  const isSticky = meta.has("resource-stickiness") && !meta.has("failback");
  mergeSets(meta, ws.definition.resourceDefaults, input);
  for (const [name, value] of resource.parent?.config.meta ?? []) {
    if (!meta.has(name)) meta.set(name, value);
  }
  if (isSticky) meta.delete("failback");
  return meta;
}
