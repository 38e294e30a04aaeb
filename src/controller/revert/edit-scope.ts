import { diffFields } from "../../config/diff/diff-parts.ts";
import type { Definition } from "../../model/definition/definition.ts";
import {
  type AgentName,
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
} from "../../model/definition/policy-definition.ts";
import { resolvedResources } from "../../model/definition/resolved-resources.ts";
import { tiedFamilies } from "../../policy/resource-ties.ts";
import { chainTo } from "../state/failure-reports.ts";

/** A primitive with the settings that it inherits. */
export interface ConfiguredPrimitive {
  readonly primitive: PrimitiveDefinition;
  readonly template: PrimitiveDefinition | undefined;
  readonly agent: AgentName | undefined;
  /** The outermost group or clone, or the primitive itself. */
  readonly top: string;
  readonly isPromotable: boolean;
  readonly inherited: readonly unknown[];
}

export function configuredPrimitives({ policy }: Definition): Map<string, ConfiguredPrimitive> {
  const found = new Map<string, ConfiguredPrimitive>();
  for (const { id, written, template, agent, top, isPromotable } of resolvedResources(
    policy,
  ).values()) {
    if (written.kind !== "primitive") continue;
    const parents = chainTo([top.written], id).slice(0, -1);
    const inherited = parents.map(({ kind, meta, params }) => ({ kind, meta, params }));
    found.set(id, { primitive: written, template, agent, top: top.id, isPromotable, inherited });
  }
  return found;
}

export function differs(old: unknown, next: unknown): boolean {
  const lines: string[] = [];
  diffFields(lines, "", [old], [next]);
  return lines.length > 0;
}

/** The old and new forms of the primitives that an edit adds, removes or changes. */
export function editedPrimitives(old: Definition, next: Definition): ConfiguredPrimitive[] {
  const [before, after] = [configuredPrimitives(old), configuredPrimitives(next)];
  return [...new Set([...before.keys(), ...after.keys()])]
    .filter((id) => differs(before.get(id), after.get(id)))
    .flatMap((id) => [before.get(id) ?? [], after.get(id) ?? []].flat());
}

/** The primitives whose location rules read one of these node attributes. */
export function readersOf(policy: PolicyDefinition, attributes: readonly string[]): string[] {
  const mentions = attributes.map((name) => `"attribute":${JSON.stringify(name)}`);
  return policy.constraints.flatMap((each) => {
    if (each.kind !== "location") return [];
    const rules = JSON.stringify(each.rules);
    if (!mentions.some((mention) => rules.includes(mention))) return [];
    const named = chainTo(policy.resources, each.resource ?? "").at(-1);
    // A tag, template, pattern or set counts as naming every resource.
    return (named === undefined ? policy.resources : [named])
      .flatMap(primitivesIn)
      .map(({ id }) => id);
  });
}

/** Maps each primitive to all that a group or a mandatory constraint ties it to, including itself. */
export function familiesOf(policy: PolicyDefinition): Map<string, readonly string[]> {
  return new Map(
    tiedFamilies(policy, () => false).flatMap((family) => {
      const ids = family.flatMap(primitivesIn).map(({ id }) => id);
      return ids.map((id) => [id, ids] as const);
    }),
  );
}
