import { didYouMean } from "../../core/suggestion.ts";
import type { LoadContext, Reference } from "../values/load-context.ts";
import { listHint } from "../values/value-hints.ts";
import { quote } from "../values/value-readers.ts";

/** Everything that a name may refer to. */
export interface DeclaredNames {
  readonly nodes: readonly string[];
  readonly sites: readonly string[];
  readonly resources: readonly string[];
  readonly templates: readonly string[];
  readonly tags: readonly string[];
  readonly devices: readonly string[];
  readonly promotable: readonly string[];
  readonly checks: readonly string[];
}

const NOUNS: Readonly<Record<Reference["kind"], string>> = {
  node: "node",
  site: "site",
  place: "node or site",
  resource: "resource",
  template: "template",
  device: "fencing device",
  "tag-member": "resource",
  promotable: "promotable resource",
  check: "check",
};

/** Hints that say where to declare each kind of name. */
const DECLARE: Readonly<Record<Exclude<Reference["kind"], "promotable">, string>> = {
  node: "nodes are declared under nodes",
  site: "give the nodes a site: node1: { addresses: [10.0.0.1], site: NAME }",
  place: "nodes are declared under nodes",
  resource: "declare it under resources",
  template: "declare it under templates",
  device: "declare it under fencing: devices",
  "tag-member": "declare it under resources",
  check: "declare it under checks: { haproxy: { command: killall -0 haproxy, interval: 2s } }",
};

/** Reports every name that is used but not declared. */
export function checkReferences(context: LoadContext, declared: DeclaredNames): void {
  const known: Readonly<Record<Reference["kind"], readonly string[]>> = {
    node: declared.nodes,
    site: declared.sites,
    place: [...declared.nodes, ...declared.sites],
    // As in Pacemaker, a constraint may name a template or a tag in place of its resources.
    resource: [...declared.resources, ...declared.templates, ...declared.tags],
    template: declared.templates,
    device: declared.devices,
    promotable: [...declared.promotable, ...declared.templates, ...declared.tags],
    "tag-member": [...declared.resources, ...declared.templates, ...declared.nodes],
    check: declared.checks,
  };
  const sets = new Map(Object.entries(known).map(([kind, names]) => [kind, new Set(names)]));
  for (const reference of context.references) {
    if (sets.get(reference.kind)!.has(reference.name)) continue;
    if (context.report.isFull) return;
    const isNode = reference.kind === "place" && declared.sites.length === 0;
    const message = `${reference.by} names ${quote(reference.name)}, which is not a ${NOUNS[isNode ? "node" : reference.kind]}`;
    const names = sets.get(reference.kind)!;
    const hint =
      reference.hint ??
      (reference.kind === "promotable"
        ? "it is never promoted: make a clone of it with meta: { promotable: true }"
        : (reference.isListed && listHint(reference.name, (part) => names.has(part))) ||
          didYouMean(reference.name, [...names], DECLARE[reference.kind]));
    const severity = reference.soft || context.simulation ? "warning" : "error";
    context.report[severity]("DANGLING_REFERENCE", reference.span, message, hint);
  }
}
