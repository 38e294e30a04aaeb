import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import {
  type ResolvedResource,
  resolvedResources,
} from "../../model/definition/resolved-resources.ts";
import { type ResourceTraits, resourceTraits } from "../../model/succession/resource-traits.ts";

/** Adds the properties that decide between several resources that are equally alike. */
export interface RenameTraits extends ResourceTraits {
  /** Equal for primitives with the same agent and parameters. */
  readonly identity: string;
  /** Equal for resources with the same description, options and operations. */
  readonly settings: string;
  /** Its position within its parents, without their names. */
  readonly position: string;
}

export function renameTraits(policy: PolicyDefinition): Map<string, RenameTraits> {
  const all = new Map<string, RenameTraits>();
  for (const [id, resource] of resolvedResources(policy)) {
    const { written } = resource;
    const traits = resourceTraits(policy).get(id)!;
    const operations = written.kind === "primitive" ? written.operations : undefined;
    all.set(id, {
      ...traits,
      identity: withoutIds([traits.agent, traits.params]),
      settings: withoutIds([written.description, written.meta, operations]),
      position: positionOf(resource),
    });
  }
  return all;
}

function positionOf(resource: ResolvedResource): string {
  const { parent } = resource;
  if (parent === undefined) return "";
  const index = parent.written.kind === "group" ? parent.members.indexOf(resource) : "";
  return `${positionOf(parent)}/${index}`;
}

function withoutIds(value: unknown): string {
  return JSON.stringify(value, (key: string, each: unknown) => {
    if (key === "id") return undefined;
    return each instanceof Map ? [...each].sort() : each;
  });
}
