import { mergeSets } from "../rules/merge-sets.ts";
import type { Resource } from "../state/entities.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { ruleInput } from "./rule-input.ts";

/**
 * The meta attributes of a resource (Pacemaker Explained, "Resource Meta-Attributes"), in falling
 * precedence: its own, what its parents say explicitly (nearest first), the defaults, and
 * whatever else the parent ended up with. Who says its own stickiness does not take `failback` from the
 * defaults, which would overrule it.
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
