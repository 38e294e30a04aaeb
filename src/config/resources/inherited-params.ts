import type { AgentName } from "../../model/definition/policy-definition.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { PrimitiveSource, ResourceSource } from "./resource-source.ts";

export interface ParamValue {
  readonly text: string;
  /** The origin of an inherited value: `template t` or `group g`. */
  readonly from: string | undefined;
}

interface GivenSet {
  readonly set: AttributeSet;
  readonly from: string | undefined;
}

/**
 * Resolves parameters inherited from templates and parents, with the precedence of the policy's
 * `paramsFor`.
 */
export class InheritedParams {
  readonly #resources: readonly ResourceSource[];
  readonly #templates = new Map<string, PrimitiveSource>();
  readonly #parents = new Map<string, ResourceSource>();

  constructor(resources: readonly ResourceSource[], templates: readonly ResourceSource[]) {
    this.#resources = resources;
    for (const each of templates) if (each.kind === "primitive") this.#templates.set(each.id, each);
    for (const each of resources) for (const part of partsOf(each)) this.#parents.set(part, each);
  }

  agentOf({ primitive }: PrimitiveSource): AgentName | undefined {
    return primitive.agent ?? this.#templates.get(primitive.template ?? "")?.primitive.agent;
  }

  /** The primitives that use this agent of paceline's. */
  usersOf(type: string): PrimitiveSource[] {
    return this.#resources
      .filter((each) => each.kind === "primitive")
      .filter((each) => {
        const agent = this.agentOf(each);
        return agent?.provider === "paceline" && agent.type === type;
      });
  }

  /**
   * Returns a parameter's possible values in order of precedence. Only rules produce more than one.
   */
  valuesOf(source: PrimitiveSource, name: string): ParamValue[] {
    const values: ParamValue[] = [];
    for (const { set, from } of this.#setsOf(source)) {
      const text = set.values.get(name);
      if (text === undefined || /^#default$/i.test(text)) continue;
      values.push({ text, from });
      if (set.rule === undefined) break;
    }
    return values;
  }

  #setsOf(source: PrimitiveSource): GivenSet[] {
    const template = this.#templates.get(source.primitive.template ?? "");
    const shared = template === undefined ? [] : givenBy(template, `template ${template.id}`);
    const sets = strongestFirst([...shared, ...givenBy(source, undefined)]);
    // A faulty definition may have resources that contain each other.
    const seen = new Set<ResourceSource>();
    let parent = this.#parents.get(source.id);
    while (parent !== undefined && !seen.has(parent)) {
      seen.add(parent);
      sets.push(...strongestFirst(givenBy(parent, `${parent.kind} ${parent.id}`)));
      parent = this.#parents.get(parent.id);
    }
    return sets;
  }
}

function strongestFirst(sets: readonly GivenSet[]): GivenSet[] {
  return sets.toReversed().sort((a, b) => b.set.score - a.set.score);
}

function givenBy(source: ResourceSource, from: string | undefined): GivenSet[] {
  return paramsOf(source).map((set) => ({ set, from }));
}

function paramsOf(source: ResourceSource): readonly AttributeSet[] {
  switch (source.kind) {
    case "primitive":
      return source.primitive.params;
    case "group":
      return source.group.params;
    case "clone":
      return source.clone.params;
    case "bundle":
      return source.bundle.params;
  }
}

function partsOf(source: ResourceSource): string[] {
  if (source.kind === "group") return source.members.map(({ text }) => text);
  return source.kind === "primitive" || source.child === undefined ? [] : [source.child.text];
}
