import { formatAgentName } from "../agents/agent-name.ts";
import type { ResourceDefinition } from "./policy-definition.ts";
import { type ResourceSections, resolvedResources } from "./resolved-resources.ts";

/** The properties by which a resource is recognized under another name. */
export interface ResourceTraits {
  readonly id: string;
  readonly kind: ResourceDefinition["kind"];
  /** Empty unless the resource is a primitive. */
  readonly agent: string;
  /** Includes the parameters of its template and its parents. */
  readonly params: ReadonlyMap<string, string>;
  readonly parent: string | undefined;
  readonly primitives: readonly string[];
}

const KNOWN = new WeakMap<ResourceSections, ReadonlyMap<string, ResourceTraits>>();

/** All resources by id, each before its members. */
export function resourceTraits(policy: ResourceSections): ReadonlyMap<string, ResourceTraits> {
  const known = KNOWN.get(policy);
  if (known !== undefined) return known;
  const all = new Map<string, ResourceTraits>();
  for (const resource of resolvedResources(policy).values()) {
    const { id, written, template, agent, parent } = resource;
    const sets = [...written.params, ...(template?.params ?? [])].reverse();
    const inherited = all.get(parent?.id ?? "")?.params ?? [];
    all.set(id, {
      id,
      kind: written.kind,
      agent: agent === undefined ? "" : formatAgentName(agent),
      params: new Map([...inherited, ...sets.flatMap((set) => [...set.values])]),
      parent: parent?.id,
      primitives: resource.primitives.map((each) => each.id),
    });
  }
  KNOWN.set(policy, all);
  return all;
}
