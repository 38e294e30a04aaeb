import { nodesAt, SITE_ATTRIBUTE, sitesOf } from "../../model/definition/node-sites.ts";
import type { Constraint, LocationConstraint } from "../../model/definition/policy-definition.ts";
import {
  type ResourceSections,
  resolvedResources,
} from "../../model/definition/resolved-resources.ts";
import { isWritten } from "../../model/definition/resource-options.ts";
import {
  addScores,
  formatScore,
  INFINITY_SCORE,
  type Score,
} from "../../model/definition/score.ts";
import type { NodeSource } from "../sections/nodes-section.ts";
import { freeId, type LoadContext } from "../values/load-context.ts";
import type { MapFields } from "../values/map-fields.ts";
import { quote, readItems, type Word } from "../values/value-readers.ts";
import type { ResourceSource } from "./resource-source.ts";

/**
 * The score difference between consecutive nodes in `prefer: [node1, node2]`. It exceeds the
 * default stickiness of clone instances (1) but is below typical scores, so explicit constraints
 * take precedence and `prefer` breaks ties.
 */
const STEP: Score = 10;

/** Reads `prefer`. The names of nodes and sites are validated later. */
export function readPreferred(context: LoadContext, fields: MapFields): readonly Word[] {
  const entry = fields.entry("prefer");
  const words = fields.words("prefer") ?? [];
  const by = `${fields.label}: prefer`;
  if (entry !== undefined && readItems(entry.value).length === 0) {
    context.report.error("EMPTY_VALUE", entry.keySpan, `${by} names no node`, EXAMPLE);
  }
  const known = new Set<string>();
  return words.filter(({ text: name, span }) => {
    if (known.has(name)) {
      const hint = "remove the second occurrence";
      context.report.error("DUPLICATE_NODE", span, `${by} names ${quote(name)} twice`, hint);
      return false;
    }
    known.add(name);
    context.references.push({ kind: "place", name, span, by, isListed: true });
    return true;
  });
}

const EXAMPLE = "prefer: [node1, node2]";

/** Converts each `prefer` setting to location constraints. */
export function preferenceConstraints(
  context: LoadContext,
  sources: readonly ResourceSource[],
  nodes: readonly NodeSource[],
): LocationConstraint[] {
  return sources.flatMap(({ id, span, prefer = [] }) => {
    const says = `prefer: [${prefer.map(({ text }) => text).join(", ")}]`;
    return nodesByPlace(prefer, nodes).flatMap((names, place) =>
      names.map((node) => ({
        kind: "location" as const,
        id: freeId(context, `prefer-${id}-${node}`, span),
        resource: id,
        node,
        score: STEP * (prefer.length - place),
        rules: [],
        says,
        setting: "prefer" as const,
      })),
    );
  });
}

/** The nodes of each entry. A site stands for those of its nodes that run resources and have no entry of their own. */
function nodesByPlace(prefer: readonly Word[], nodes: readonly NodeSource[]): string[][] {
  const names = prefer.map(({ text }) => text);
  const placed = nodes.map(({ policy }) => policy);
  const others = placed.filter(({ name, type }) => type !== "witness" && !names.includes(name));
  return names.map((name) =>
    sitesOf(placed).includes(name) && !placed.some((node) => node.name === name)
      ? nodesAt(others, name)
      : [name],
  );
}

/** The sections against which `prefer` and `failback` are checked. */
interface Surroundings {
  readonly resources: readonly ResourceSource[];
  readonly nodes: readonly NodeSource[];
  /** Includes the constraints generated from `prefer`. */
  readonly constraints: readonly Constraint[];
}

/** Reports `prefer` and `failback` settings that are ineffective or misleading. */
export function checkPreferences(
  context: LoadContext,
  around: Surroundings,
  tree: ResourceSections,
): void {
  const owners = ownersOf(around.resources);
  for (const source of around.resources) {
    const { id, prefer = [] } = source;
    const owner = owners.get(id);
    const [first] = prefer;
    const resolved = resolvedResources(tree).get(id);
    if (owner !== undefined) checkMember(context, source, owner);
    else if (first === undefined) continue;
    else if (resolved?.isPromotable) {
      const message = `resource ${id}: prefer does not say where a promotable clone is promoted`;
      const isNode = around.nodes.some(({ name }) => name === first.text);
      const where = isNode ? `node: ${first.text}` : `rule: "${SITE_ATTRIBUTE} eq ${first.text}"`;
      const hint = `constraints: { location: [{ resource: "${id}:Promoted", ${where}, score: 100 }] }`;
      // Stored definitions may have `prefer` on a clone that is promotable by default or by a rule.
      const severity = resolved.ownOptions().value("promotable") ? "error" : "warning";
      context.report[severity]("RESOURCE_KIND", first.span, message, hint);
    } else {
      checkWitnesses(context, source, around.nodes);
      checkOrder(context, source, around);
    }
  }
}

/** Maps each member to its group, clone or bundle. */
function ownersOf(sources: readonly ResourceSource[]): ReadonlyMap<string, ResourceSource> {
  const owners = new Map<string, ResourceSource>();
  for (const source of sources) {
    if (source.kind === "group") for (const { text } of source.members) owners.set(text, source);
    else if (source.kind !== "primitive" && source.child) owners.set(source.child.text, source);
  }
  return owners;
}

function checkMember(context: LoadContext, source: ResourceSource, owner: ResourceSource): void {
  const { id, span, prefer = [] } = source;
  const meta = source.kind === "primitive" ? source.primitive.meta : [];
  const hasFailback = isWritten(meta, "failback");
  const given = [...(prefer.length > 0 ? ["prefer"] : []), ...(hasFailback ? ["failback"] : [])];
  if (given.length === 0) return;
  const words = given.join(" and ");
  const message = `resource ${id} can't have ${words}: ${owner.kind} ${owner.id} decides where it runs`;
  context.report.error("RESOURCE_KIND", span, message, `write ${words} under ${owner.id}`);
}

function checkWitnesses(
  context: LoadContext,
  { id, prefer = [] }: ResourceSource,
  nodes: readonly NodeSource[],
): void {
  const witnesses = new Set(
    nodes.filter(({ policy }) => policy.type === "witness").map(({ name }) => name),
  );
  const placed = nodes.map(({ policy }) => policy);
  for (const { text: name, span } of prefer) {
    const atSite = nodesAt(placed, name);
    if (!(atSite.length > 0 ? atSite : [name]).every((each) => witnesses.has(each))) continue;
    const what = witnesses.has(name) ? "is a witness" : "has only witnesses";
    const message = `resource ${id} prefers ${name}, which ${what} and runs nothing`;
    context.report.error("WITNESS_PREFERRED", span, message, "name nodes that run resources");
  }
}

/** Warns if explicit constraints override the order of `prefer`. */
function checkOrder(
  context: LoadContext,
  { id, prefer = [] }: ResourceSource,
  { nodes, constraints }: Surroundings,
): void {
  const placing = constraints.filter((each) => each.kind === "location" && isPlain(each, id));
  const places = nodesByPlace(prefer, nodes);
  if (placing.length === places.flat().length) return;
  const scoreOf = (node: string): Score =>
    (placing as LocationConstraint[])
      .filter((each) => each.node === node)
      .reduce((sum, { score = 0 }) => addScores(sum, score), 0);
  const names = new Set([...places.flat(), ...nodes.map(({ name }) => name)]);
  for (const [place, { span }] of prefer.entries()) {
    for (const each of places[place]!) names.delete(each);
    const [node] = places[place]!.toSorted((a, b) => scoreOf(b) - scoreOf(a));
    if (node === undefined) continue;
    const score = scoreOf(node);
    const rival = [...names].find((each) => scoreOf(each) >= score);
    const hint = "remove either the constraint or the prefer setting";
    if (score <= -INFINITY_SCORE) {
      const message = `resource ${id} prefers ${node}, where a location constraint forbids it`;
      context.report.warning("PREFER_OUTWEIGHED", span, message, hint);
    } else if (rival !== undefined) {
      const scores = `${rival} has a score of ${formatScore(scoreOf(rival))}, ${node} of ${formatScore(score)}`;
      const message = `location constraints outweigh prefer of ${id}: ${scores}`;
      context.report.warning("PREFER_OUTWEIGHED", span, message, hint);
      return;
    }
  }
}

/** Returns true if the constraint unconditionally scores the resource on one node. */
function isPlain(constraint: LocationConstraint, resource: string): boolean {
  const { node, score, role, expires } = constraint;
  const isAlways = role === undefined && expires === undefined;
  return constraint.resource === resource && isAlways && node !== undefined && score !== undefined;
}
