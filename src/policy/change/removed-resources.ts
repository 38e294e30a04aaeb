import { possiblyActive } from "../../model/agents/possibly-active.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type {
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import type { OptionName } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { addLocation } from "../state/nodes.ts";
import { subtree } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { unpackResource } from "../unpack/resources.ts";
import { configurationsIn, originOf } from "./earlier-configurations.ts";

const STOP_OPERATIONS: readonly string[] = ["stop", "demote", "notify"];

/** Removal stops a resource whatever these said. */
const OUTDATED_META: readonly string[] = [
  "is-managed",
  "maintenance",
  "target-role",
  "multiple-active",
] satisfies OptionName[];

/**
 * Adds the removed resources that may still be active as orphans, with the definition that they had. Their stops
 * thus keep their timeouts and `on-fail`, and clones their roles and notifications. Those that are meant to keep
 * running are unmanaged, and hold back their successors also after their node has left.
 */
export function unpackRemoved(ws: WorkingSet): void {
  if (ws.definition.earlier === undefined) return;
  for (const [top, primitives] of removedByTop(ws)) {
    for (const definition of reducedTo(ws, top, primitives)) {
      const resource = unpackResource(ws, definition, undefined);
      if (resource === undefined) continue;
      ws.resources.push(resource);
      for (const each of subtree(resource)) {
        each.found.orphan = true;
        each.managed &&= ws.options.stopOrphanResources;
        ws.register(each);
      }
      addLocation(ws, resource, undefined, -INFINITY_SCORE, "no longer defined");
    }
  }
}

function removedByTop(ws: WorkingSet): Map<ResourceDefinition, PrimitiveDefinition[]> {
  const byTop = new Map<ResourceDefinition, PrimitiveDefinition[]>();
  const seen = new Set<string>();
  for (const instance of ws.status.nodes.flatMap(possiblyActive)) {
    const id = resourceIdOf(instance.resource);
    if (ws.byBaseId.get(id)?.some(({ variant }) => variant === "primitive") || seen.has(id))
      continue;
    seen.add(id);
    const origin = originOf(ws, id, instance);
    if (origin === undefined) continue;
    const { top, primitive } = configurationsIn(origin.policy).get(id)!;
    const operations = primitive.operations.filter(({ name }) => STOP_OPERATIONS.includes(name));
    const meta = forStopping(primitive.meta);
    byTop.set(top, [...(byTop.get(top) ?? []), { ...primitive, operations, meta }]);
  }
  return byTop;
}

/** A plain group is dissolved, since `former-order.ts` orders its members. */
function reducedTo(
  ws: WorkingSet,
  top: ResourceDefinition,
  primitives: readonly PrimitiveDefinition[],
): readonly ResourceDefinition[] {
  if (top.kind !== "clone") return primitives;
  const renewed = <Collective extends ResourceDefinition>(old: Collective): Collective => ({
    ...old,
    id: ws.byBaseId.has(old.id) ? `${old.id}-of-${primitives[0]!.id}` : old.id,
    meta: forStopping(old.meta),
  });
  const { child } = top;
  if (child.kind === "primitive") return [{ ...renewed(top), child: primitives[0]! }];
  const members = child.members.flatMap(({ id }) => primitives.filter((each) => each.id === id));
  return [{ ...renewed(top), child: { ...renewed(child), members } }];
}

function forStopping(meta: readonly AttributeSet[]): AttributeSet[] {
  return meta.map((set) => ({
    ...set,
    values: new Map([...set.values].filter(([name]) => !OUTDATED_META.includes(name))),
  }));
}
