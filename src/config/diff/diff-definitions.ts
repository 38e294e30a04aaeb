import type { Definition } from "../../model/definition/definition.ts";
import type { Constraint } from "../../model/definition/policy-definition.ts";
import { formatScore } from "../../model/definition/score.ts";
import { withoutValues } from "../../model/definition/secret-mask.ts";
import { plainNotify } from "../resources/notify-setting.ts";
import { type DefinitionSecrets, definitionSecrets } from "../yaml/definition-secrets.ts";
import { diffFields, diffNamed, HIDDEN, type Lines, line, plainOf } from "./diff-parts.ts";

/**
 * Describes the changes between two definitions, one per line, in file order. Comments and layout
 * are ignored.
 */
export function diffDefinitions(old: Definition | undefined, next: Definition): string[] {
  if (old === undefined) return describeFirst(next);
  const lines: Lines = [];
  if (old.cluster !== next.cluster) lines.push(line("cluster", "name", old.cluster, next.cluster));
  diffNodes(lines, old, next);
  diffFields(lines, "messaging", old.messaging, next.messaging);
  diffFields(lines, "quorum", old.quorum, next.quorum);
  diffPolicy(lines, old, next);
  diffNamed(lines, "check", byName(old.checks), byName(next.checks));
  diffNamed(lines, "service", servicesOf(old), servicesOf(next));
  diffNamed(lines, "fencing device", byName(old.fencing.devices), byName(next.fencing.devices));
  diffNamed(lines, "fencing topology of", old.fencing.topology, next.fencing.topology);
  diffNamed(lines, "alert", byName(old.alerts), byName(next.alerts));
  diffNamed(lines, "drill", byName(old.drills ?? []), byName(next.drills ?? []));
  diffFields(lines, "access", old.access ?? {}, next.access ?? {});
  diffFields(lines, "monitoring", old.monitoring ?? {}, next.monitoring ?? {});
  // An alias can repeat a secret under an innocent name.
  const secrets = [old, next].map(({ text }) => definitionSecrets(text));
  const distinctive = secrets.flatMap((each) => each.distinctive);
  const words = new Set(secrets.flatMap(secretWords));
  const hideWords = (values: string) =>
    values.replace(WORD, (word) => (words.has(word) ? HIDDEN : word));
  return lines.map((each) => withoutValues(each, distinctive).replace(VALUES, hideWords));
}

const WORD = /[^\s,()[\]{}"']+/g;
/** The part of a line that shows values. */
const VALUES = /(?<= is set to | changes from | \(was ).*/s;

/** Omits secrets that equal a public word, such as a user name: hiding that word would reveal them. */
function secretWords({ values, masked }: DefinitionSecrets): readonly string[] {
  if (values.length === 0) return values;
  const visible = new Set(masked.match(WORD));
  return values.filter((value) => !visible.has(value));
}

/** Keys the servers by name, so that the diff names only the server that changed. */
function servicesOf({ services = [] }: Definition): Map<string, unknown> {
  return new Map(
    services.map(({ servers, resource: _, ...settings }) => {
      const named = new Map(servers.map(({ name, ...server }) => [name, server]));
      return [settings.name, { ...settings, servers: named }] as const;
    }),
  );
}

function describeFirst(next: Definition): string[] {
  const count = (number: number, noun: string) => `${number} ${noun}${number === 1 ? "" : "s"}`;
  const parts = [
    count(next.nodes.length, "node"),
    count(next.policy.resources.length, "resource"),
    count(writtenConstraints(next).length, "constraint"),
  ];
  return [`first definition of cluster ${next.cluster}: ${parts.join(", ")}`];
}

function diffNodes(lines: Lines, old: Definition, next: Definition): void {
  const merged = (definition: Definition) => {
    const settings = new Map(definition.nodes.map((node) => [node.name, node]));
    return new Map(
      definition.policy.nodes.map(({ id: _, ...node }) => {
        return [node.name, { ...settings.get(node.name), ...node }] as const;
      }),
    );
  };
  diffNamed(lines, "node", merged(old), merged(next));
}

function diffPolicy(lines: Lines, old: Definition, next: Definition): void {
  const [before, after] = [old.policy, next.policy];
  diffFields(lines, "property", plainOf(before.properties), plainOf(after.properties));
  const defaults = "default of resources";
  diffFields(lines, defaults, plainOf(before.resourceDefaults), plainOf(after.resourceDefaults));
  const operations = "default of operations";
  const [oldOps, newOps] = [before.operationDefaults, after.operationDefaults];
  diffFields(lines, operations, plainOf(oldOps), plainOf(newOps));
  diffNamed(lines, "template", byId(before.templates), byId(after.templates));
  diffNamed(lines, "resource", flatResources(old), flatResources(next));
  diffNamed(lines, "tag", before.tags, after.tags);
  const constraints = [old, next].map((each) => byId(writtenConstraints(each)));
  diffNamed(lines, "constraint", constraints[0]!, constraints[1]!);
}

/** Omits the constraints generated from resource settings and services. */
function writtenConstraints({ policy }: Definition): readonly Constraint[] {
  return policy.constraints.filter(
    (each) => each.kind !== "location" || each.setting === undefined,
  );
}

/** The nodes that a resource prefers, in their order. */
function preferOf({ policy }: Definition, resource: string): { readonly prefer?: string[] } {
  const nodes = policy.constraints.flatMap((each) => {
    const isMeant =
      each.kind === "location" && each.setting === "prefer" && each.resource === resource;
    return isMeant && each.node !== undefined ? [each.node] : [];
  });
  return nodes.length === 0 ? {} : { prefer: nodes };
}

/** Returns the node attribute and weight of each check that a resource requires. */
function requiresOf({ policy }: Definition, resource: string): { readonly requires?: string[] } {
  const checks = policy.constraints.flatMap((each) => {
    const isMeant = each.kind === "location" && each.setting === "requires";
    if (!isMeant || each.resource !== resource) return [];
    return each.rules.flatMap(({ conditions: [first], score = 0 }) => {
      if (first === undefined || !("attribute" in first)) return [];
      return score < 0 ? first.attribute : `${first.attribute}: ${formatScore(score)}`;
    });
  });
  return checks.length === 0 ? {} : { requires: checks };
}

/** Flattens the resource tree; groups and clones refer to their members by name. */
function flatResources(definition: Definition): Map<string, unknown> {
  const flat = new Map<string, unknown>();
  const add = (resource: Definition["policy"]["resources"][number]) => {
    const { id } = resource;
    const notify = definition.notify?.find((each) => each.resource === id);
    const own = {
      ...resource,
      ...preferOf(definition, id),
      ...requiresOf(definition, id),
      ...(notify === undefined ? {} : { notify: plainNotify(notify) }),
    };
    if (resource.kind === "primitive") flat.set(resource.id, own);
    else if (resource.kind === "group") {
      flat.set(resource.id, { ...own, members: resource.members.map((each) => each.id) });
      for (const member of resource.members) add(member);
    } else {
      flat.set(resource.id, { ...own, child: resource.child?.id });
      if (resource.child !== undefined) add(resource.child);
    }
  };
  for (const resource of definition.policy.resources) add(resource);
  return flat;
}

function byName<Item extends { readonly name: string }>(items: readonly Item[]): Map<string, Item> {
  return new Map(items.map((item) => [item.name, item]));
}

function byId<Item extends { readonly id: string }>(items: readonly Item[]): Map<string, Item> {
  return new Map(items.map((item) => [item.id, item]));
}
