import { resourceIdOf } from "./instance-id.ts";
import type {
  AgentName,
  PolicyDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "./policy-definition.ts";
import { ResourceOptions } from "./resource-options.ts";
import type { AttributeSet } from "./rule.ts";

export type ResourceSections = Pick<
  PolicyDefinition,
  "resources" | "templates" | "resourceDefaults"
>;

/** A resource with all that it gets from its template, its ancestors and the defaults. */
export class ResolvedResource {
  readonly id: string;
  readonly written: ResourceDefinition;
  readonly template: PrimitiveDefinition | undefined;
  readonly agent: AgentName | undefined;
  readonly parent: ResolvedResource | undefined;
  /** The outermost resource that contains it, or itself. */
  readonly top: ResolvedResource;
  readonly members: readonly ResolvedResource[];
  readonly options: ResourceOptions;

  constructor(
    written: ResourceDefinition,
    { templates, resourceDefaults }: Omit<ResourceSections, "resources">,
    parent?: ResolvedResource,
  ) {
    const own = written.kind === "primitive" ? written : undefined;
    this.id = written.id;
    this.written = written;
    this.template = templates.find(({ id }) => id === own?.template);
    this.agent = own?.agent ?? this.template?.agent;
    this.parent = parent;
    this.top = parent?.top ?? this;
    this.options = new ResourceOptions(this.#ownSets(), {
      defaults: resourceDefaults,
      agent: this.agent,
      parent: parent?.options,
    });
    this.members = membersOf(written).map(
      (each) => new ResolvedResource(each, { templates, resourceDefaults }, this),
    );
  }

  /** Its options without those of its ancestors and the defaults. */
  ownOptions(): ResourceOptions {
    return new ResourceOptions(this.#ownSets(), { defaults: [], agent: this.agent });
  }

  /** The primitives that it consists of. */
  get primitives(): readonly ResolvedResource[] {
    if (this.written.kind === "primitive") return [this];
    return this.members.flatMap(({ primitives }) => primitives);
  }

  /** Whether it is, or is in, a clone that is promotable under some outcome of the rules. */
  get isPromotable(): boolean {
    const { written, options } = this.top;
    return written.kind === "clone" && options.possible("promotable").includes(true);
  }

  /** Whether it is, or is in, a clone that is globally unique under some outcome of the rules. */
  get isUniqueClone(): boolean {
    const { top } = this;
    if (top.written.kind !== "clone") return false;
    const isAskedFor = top.options
      .possible("globally-unique")
      .some((value) => value ?? top.options.possible("clone-node-max").some((max = 1) => max > 1));
    return isAskedFor && top.primitives.every(({ agent }) => canBeUnique(agent));
  }

  #ownSets(): AttributeSet[] {
    const { written } = this;
    const isMaster = written.kind === "clone" && written.legacyMaster === true;
    return [...(this.template?.meta ?? []), ...written.meta, ...(isMaster ? [LEGACY_MASTER] : [])];
  }
}

const LEGACY_MASTER: AttributeSet = {
  id: "legacy-master",
  score: Number.POSITIVE_INFINITY,
  values: new Map([["promotable", "true"]]),
};

/** Only agents of these classes can distinguish instances. */
export function canBeUnique(agent: AgentName | undefined): boolean {
  return ["ocf", "stonith"].includes(agent?.class.toLowerCase() ?? "");
}

function membersOf(resource: ResourceDefinition): readonly ResourceDefinition[] {
  if (resource.kind === "group") return resource.members;
  return resource.kind === "primitive" || resource.child === undefined ? [] : [resource.child];
}

const KNOWN = new WeakMap<ResourceSections, ReadonlyMap<string, ResolvedResource>>();

/** All resources by id, each before its members. They are resolved at the first call for a definition. */
export function resolvedResources(policy: ResourceSections): ReadonlyMap<string, ResolvedResource> {
  const known = KNOWN.get(policy);
  if (known !== undefined) return known;
  const all = new Map<string, ResolvedResource>();
  const add = (resource: ResolvedResource): void => {
    all.set(resource.id, resource);
    for (const member of resource.members) add(member);
  };
  for (const top of policy.resources) add(new ResolvedResource(top, policy));
  KNOWN.set(policy, all);
  return all;
}

/** The resources that are not inside another. */
export function topResources(policy: ResourceSections): ResolvedResource[] {
  return [...resolvedResources(policy).values()].filter(({ parent }) => parent === undefined);
}

/** The options of a resource or instance. One that is no longer defined has only the defaults. */
export function optionsOf(policy: ResourceSections, instance: string): ResourceOptions {
  return (
    resolvedResources(policy).get(resourceIdOf(instance))?.options ??
    new ResourceOptions([], { defaults: policy.resourceDefaults })
  );
}
