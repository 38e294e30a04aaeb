import { didYouMean } from "../../core/suggestion.ts";
import type {
  CloneDefinition,
  GroupDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { isProviderAddress } from "../../model/definition/provider-address.ts";
import { ResourceOptions } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type { LoadContext } from "../values/load-context.ts";
import { listHint } from "../values/value-hints.ts";
import type { Word } from "../values/value-readers.ts";
import {
  type PossibleFlags,
  withDefaultMonitors,
  withProviderMonitors,
} from "./default-monitors.ts";
import type { PrimitiveSource, ResourceSource } from "./resource-source.ts";

/**
 * Nests members in their groups, clones and bundles, and returns the top-level resources.
 * `declared` lists all names in the file, including those of unreadable resources.
 */
export function buildResourceTree(
  context: LoadContext,
  sources: readonly ResourceSource[],
  templates: ReadonlyMap<string, ResourceSource>,
  declared: readonly string[],
  defaults: readonly AttributeSet[],
): ResourceDefinition[] {
  return new TreeAssembly(context, sources, templates, declared, defaults).build();
}

class TreeAssembly {
  readonly #context: LoadContext;
  readonly #sources: ReadonlyMap<string, ResourceSource>;
  readonly #templates: ReadonlyMap<string, ResourceSource>;
  readonly #declared: ReadonlySet<string>;
  readonly #defaults: readonly AttributeSet[];
  /** Maps each member to its group, clone or bundle. */
  readonly #owners = new Map<string, ResourceSource>();

  constructor(
    context: LoadContext,
    sources: readonly ResourceSource[],
    templates: ReadonlyMap<string, ResourceSource>,
    declared: readonly string[],
    defaults: readonly AttributeSet[],
  ) {
    this.#context = context;
    this.#sources = new Map(sources.map((source) => [source.id, source]));
    this.#templates = templates;
    this.#declared = new Set(declared);
    this.#defaults = defaults;
  }

  build(): ResourceDefinition[] {
    for (const source of this.#sources.values()) this.#claimParts(source);
    const top = [...this.#sources.values()].filter((source) => !this.#owners.has(source.id));
    return top.flatMap((source) => this.#assemble(source) ?? []);
  }

  #claimParts(source: ResourceSource): void {
    if (source.kind === "group") {
      for (const member of source.members) this.#claim(source, member, ["primitive"]);
    } else if (source.kind === "clone") {
      this.#claim(source, source.child, ["primitive", "group"]);
    } else if (source.kind === "bundle" && source.child !== undefined) {
      this.#claim(source, source.child, ["primitive"]);
    }
  }

  /**
   * Records a member's owner, if the member exists, is of an allowed kind and has no other owner.
   */
  #claim(owner: ResourceSource, word: Word, kinds: readonly ResourceSource["kind"][]): void {
    const { report } = this.#context;
    const name = `${owner.kind} ${owner.id}`;
    const part = this.#sources.get(word.text);
    if (report.isFull || (part === undefined && this.#declared.has(word.text))) return;
    if (part === undefined) {
      const hint =
        listHint(word.text, (part) => this.#declared.has(part)) ??
        didYouMean(word.text, [...this.#declared], "declare it under resources");
      const message = `${name} names ${JSON.stringify(word.text)}, which is not a resource`;
      report.error("DANGLING_REFERENCE", word.span, message, hint);
      return;
    }
    if (part === owner) {
      report.error("CYCLE", word.span, `${name} contains itself`, "name the resources in it");
      return;
    }
    if (!kinds.includes(part.kind)) {
      const message = `${name} can't hold ${part.id}, which is a ${part.kind}`;
      const hint = `a ${owner.kind} holds ${kinds.join(" or ")} resources`;
      report.error("RESOURCE_KIND", word.span, message, hint);
      return;
    }
    const other = this.#owners.get(part.id);
    if (other !== undefined) {
      const where = other === owner ? `twice in ${name}` : `already in ${other.kind} ${other.id}`;
      const hint = "a resource belongs to one group, clone or bundle: make a second resource";
      report.error("TWO_OWNERS", word.span, `${part.id} is ${where}`, hint);
      return;
    }
    this.#owners.set(part.id, owner);
  }

  #assemble(source: ResourceSource): ResourceDefinition | undefined {
    switch (source.kind) {
      case "primitive":
        return this.#primitive(source);
      case "group":
        return this.#group(source);
      case "clone":
        return this.#clone(source);
      case "bundle": {
        const child = source.child && this.#part(source, source.child);
        const inner = child?.kind === "primitive" ? this.#primitive(child) : undefined;
        return { ...source.bundle, ...(inner === undefined ? {} : { child: inner }) };
      }
    }
  }

  /** Returns the named member, if it belongs to this owner. */
  #part(owner: ResourceSource, word: Word): ResourceSource | undefined {
    return this.#owners.get(word.text) === owner ? this.#sources.get(word.text) : undefined;
  }

  #clone(source: ResourceSource & { kind: "clone" }): CloneDefinition | undefined {
    const child = this.#part(source, source.child);
    const options = new ResourceOptions(source.clone.meta, { defaults: this.#defaults });
    const promotable = options.possible("promotable");
    if (child?.kind === "primitive") {
      return { ...source.clone, child: this.#primitive(child, promotable) };
    }
    if (child?.kind === "group") return { ...source.clone, child: this.#group(child, promotable) };
    return undefined;
  }

  #group(
    source: ResourceSource & { kind: "group" },
    promotable: PossibleFlags = [],
  ): GroupDefinition {
    const members = source.members.flatMap((word) => {
      const part = this.#part(source, word);
      return part?.kind === "primitive" ? this.#primitive(part, promotable) : [];
    });
    return { ...source.group, members: [...new Set(members)] };
  }

  #primitive(source: PrimitiveSource, promotable: PossibleFlags = []): PrimitiveDefinition {
    const template = this.#templates.get(source.primitive.template ?? "");
    const fromTemplate = template?.kind === "primitive" ? template : undefined;
    const agent = source.primitive.agent ?? fromTemplate?.primitive.agent;
    if (isProviderAddress(agent))
      return withProviderMonitors(source.primitive, fromTemplate?.primitive.operations ?? []);
    if (source.operationsGiven || fromTemplate?.operationsGiven) return source.primitive;
    return withDefaultMonitors(source.primitive, agent, promotable);
  }
}
