import { compilePattern } from "../../core/posix-pattern.ts";
import { isActiveCode, OCF } from "../../model/agents/exit-code.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import type { LocationConstraint } from "../../model/definition/policy-definition.ts";
import type { Rule } from "../../model/definition/rule.ts";
import { writeRule } from "../../model/definition/rule-text.ts";
import { INFINITY_SCORE, parseLooseScore } from "../../model/definition/score.ts";
import { parseDateTime } from "../rules/date-time.ts";
import { evaluateRule } from "../rules/evaluate.ts";
import {
  constraintResource,
  expandSet,
  ignored,
  namedMembers,
} from "../state/constraint-lookup.ts";
import type { Assignment, Node, Resource } from "../state/entities.ts";
import { primitivesOf, roleOf, topOf } from "../state/resource-state.ts";
import { parseRole, ROLE, type RoleRank } from "../state/roles.ts";
import { failedBan } from "../state/score-table.ts";
import { DISCOVERY, type Discovery, type LocationUse } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { stickinessSource } from "./failback-waits.ts";

/** Node scores from location constraints, stickiness, node health and failures. */

/** An instance starts before it is promoted, so only the promoted role can have its own locations. */
function locationRole(text: string | undefined): RoleRank | undefined {
  if (text === undefined) return ROLE.unknown;
  const role = parseRole(text);
  if (role === undefined || role === ROLE.unknown) return undefined;
  return role === ROLE.started || role === ROLE.unpromoted ? ROLE.unknown : role;
}

function discoveryOf(text: string | undefined): Discovery {
  const word = text?.toLowerCase();
  return word === "never" || word === "exclusive" ? word : "always";
}

function addUse(ws: WorkingSet, use: LocationUse): void {
  ws.locations.push(use);
  if (use.discovery === "exclusive") use.resource.assignment.exclusiveDiscovery = true;
  if (use.roleFilter !== ROLE.promoted) return;
  const list = ws.promotedLocations.get(use.resource);
  if (list) list.push(use);
  else ws.promotedLocations.set(use.resource, [use]);
}

/**
 * Returns undefined if the node lacks the score attribute. The rule then skips the node, as in
 * Pacemaker 3.0 and later.
 */
function ruleScore(
  rule: Rule,
  node: Node,
  submatches: readonly (string | undefined)[],
): number | undefined {
  if (rule.score !== undefined) return rule.score;
  if (rule.scoreAttribute === undefined) return 0;
  const name = rule.scoreAttribute.replace(
    /%([0-9])/g,
    (whole, digit: string) => submatches[Number(digit)] ?? (submatches.length > 0 ? "" : whole),
  );
  return parseLooseScore(node.attributes.get(name) ?? "");
}

/** Returns the values for `value-source: meta`: the meta attributes, the id and the agent. */
function metaForRules({ baseId, config }: Resource): ReadonlyMap<string, string> {
  const identity = Object.entries({ id: baseId, ...config.agent }).filter(([, value]) => value);
  return new Map([...config.meta, ...identity]);
}

/**
 * A check without a result counts as passed for resources already running on the node, so adding a
 * check or restarting a daemon stops nothing. Other resources wait for the result.
 */
function attributesFor(
  { definition: { passedChecks } }: WorkingSet,
  { found }: Resource,
  node: Node,
): ReadonlyMap<string, string> {
  if (passedChecks === undefined || !found.runningOn.includes(node)) return node.attributes;
  const isComplete = [...passedChecks.keys()].every((name) => node.attributes.has(name));
  return isComplete ? node.attributes : new Map([...passedChecks, ...node.attributes]);
}

function unpackRule(
  ws: WorkingSet,
  constraint: LocationConstraint,
  resource: Resource,
  rule: Rule,
  submatches: readonly (string | undefined)[],
): void {
  const role = locationRole(rule.role);
  if (role === undefined) {
    ignored(ws, constraint.id, `${rule.role} is not a role`);
    return;
  }
  const scores: { node: Node; score: number }[] = [];
  const meta = metaForRules(resource);
  for (const node of ws.nodes) {
    if (constraint.sparesPromoted && isPromotedOn(resource, node)) continue;
    // A node that is not ready gets no bonus, and is banned by `below-quorum: withdraw`.
    const holds = isNotReady(constraint, resource, node)
      ? !constraint.isBonus
      : evaluateRule(rule, {
          nowSeconds: ws.nowSeconds,
          timeZone: ws.timeZone,
          nodeAttributes: attributesFor(ws, resource, node),
          param: (name) => ws.services.paramsOn(resource, node).get(name),
          meta,
          submatches,
          onChange: (at) => ws.recheckBy(at),
        });
    const score = holds ? ruleScore(rule, node, submatches) : undefined;
    if (score !== undefined) scores.push({ node, score });
  }
  const discovery = discoveryOf(constraint.discovery);
  const { id, says: source, isBonus = false } = constraint;
  const says = ws.explain && source === undefined ? `rule: ${writeRule(rule)}` : undefined;
  addUse(ws, { id, resource, roleFilter: role, discovery, scores, source, says, isBonus });
}

function isPromotedOn(resource: Resource, node: Node): boolean {
  return primitivesOf(resource).some(
    (each) => roleOf(each, true) === ROLE.promoted && each.found.runningOn.includes(node),
  );
}

/**
 * A node sets the attribute of a service once it can forward the service.
 * Until then it must not take the address from a node that can.
 */
function isNotReady(
  { readyAttribute: name }: LocationConstraint,
  resource: Resource,
  node: Node,
): boolean {
  if (name === undefined || node.attributes.has(name)) return false;
  const { runningOn } = resource.found;
  return !runningOn.includes(node) && runningOn.some((holder) => holder.attributes.has(name));
}

/** The options that a resource inherits from its resource set. */
interface SetOptions {
  readonly role?: string | undefined;
  readonly score?: string | undefined;
}

function unpackFor(
  ws: WorkingSet,
  constraint: LocationConstraint,
  resource: Resource,
  { role: setRole, score: setScore }: SetOptions,
  submatches: readonly (string | undefined)[],
): void {
  const score = setScore === undefined ? constraint.score : (parseLooseScore(setScore) ?? 0);
  if (constraint.node === undefined || score === undefined) {
    for (const rule of constraint.rules) unpackRule(ws, constraint, resource, rule, submatches);
    return;
  }
  const node = ws.nodeByName.get(constraint.node);
  if (!node) {
    ws.notice(
      "info",
      "location-node",
      `constraint ${constraint.id}: ${constraint.node} is not a known node`,
    );
    return;
  }
  addUse(ws, {
    id: constraint.id,
    resource,
    roleFilter: locationRole(setRole ?? constraint.role) ?? ROLE.unknown,
    discovery: discoveryOf(constraint.discovery),
    scores: [{ node, score }],
    source: constraint.says,
  });
}

function unpackPattern(ws: WorkingSet, constraint: LocationConstraint, pattern: string): void {
  const inverted = pattern.startsWith("!");
  const compiled = compilePattern(inverted ? pattern.slice(1) : pattern);
  if ("problem" in compiled) {
    ignored(ws, constraint.id, `${pattern} is not a regular expression: ${compiled.problem}`);
    return;
  }
  for (const resource of ws.resources) {
    const match = compiled.expression.exec(resource.id);
    if (inverted === (match !== null)) continue;
    unpackFor(ws, constraint, resource, {}, match ? [...match] : []);
  }
}

function hasExpired(ws: WorkingSet, constraint: LocationConstraint): boolean {
  if (constraint.expires === undefined) return false;
  const end = parseDateTime(constraint.expires, ws.timeZone);
  if (end === undefined) return false;
  if (end <= ws.nowSeconds) return true;
  ws.recheckBy(end);
  return false;
}

export function unpackLocation(ws: WorkingSet, constraint: LocationConstraint): void {
  if (hasExpired(ws, constraint)) return;
  const targets: ({ readonly id: string } & SetOptions)[] = [];
  for (const set of constraint.sets ?? []) {
    const { members } = expandSet(ws, set);
    for (const id of members) targets.push({ id, role: set.role, score: set.score });
  }
  if (constraint.resource !== undefined) {
    for (const id of namedMembers(ws, constraint.resource) ?? [constraint.resource]) {
      targets.push({ id });
    }
  }
  for (const target of targets) {
    const resource = constraintResource(ws, target.id);
    if (resource) unpackFor(ws, constraint, resource, target, []);
    else ignored(ws, constraint.id, `there is no resource ${target.id}`);
  }
  if (constraint.pattern !== undefined) unpackPattern(ws, constraint, constraint.pattern);
}

function applyTo(
  ws: WorkingSet,
  assignment: Assignment,
  use: LocationUse,
  withScores: boolean,
): void {
  if (use.roleFilter > ROLE.unknown && use.roleFilter !== assignment.nextRole) return;
  const mode = DISCOVERY[use.discovery];
  for (const { node, score } of use.scores) {
    if (use.isBonus && !isFit(assignment, node)) continue;
    const source = use.source ?? `location ${use.id}`;
    assignment.allowed.add(node.index, withScores ? score : 0, source, use.says);
    if (mode === 0) continue;
    assignment.discovery ??= new Uint8Array(ws.nodes.length);
    if (assignment.discovery[node.index]! >= mode) continue;
    if (use.discovery === "exclusive") assignment.exclusiveDiscovery = true;
    assignment.discovery[node.index] = mode;
  }
}

/** Whether the node's score so far is not negative. */
function isFit({ allowed }: Assignment, { index }: Node): boolean {
  return allowed.has(index) && allowed.get(index) >= 0;
}

/**
 * Applies a location to a bundle's containers. Only a location for the promoted role affects the
 * contained resource.
 */
function applyToBundle(
  ws: WorkingSet,
  bundle: Resource,
  use: LocationUse,
  withScores: boolean,
): void {
  for (const { container, ip } of bundle.bundle!.replicas) {
    applyTree(ws, container, use, withScores);
    if (ip) applyTree(ws, ip, use, withScores);
  }
  const inner = bundle.bundle!.childClone;
  if (!inner || use.roleFilter !== ROLE.promoted) return;
  applyTree(ws, inner, use, withScores);
  const list = ws.promotedLocations.get(inner);
  if (list) list.push(use);
  else ws.promotedLocations.set(inner, [use]);
}

function applyTree(
  ws: WorkingSet,
  resource: Resource,
  use: LocationUse,
  withScores: boolean,
): void {
  applyTo(ws, resource.assignment, use, withScores);
  if (resource.bundle) {
    applyToBundle(ws, resource, use, withScores);
    return;
  }
  if (resource.variant !== "group") {
    for (const child of resource.children) applyTree(ws, child, use, withScores);
    return;
  }
  // In a colocated group, only the first member receives the scores.
  const once = resource.config.isColocatedGroup;
  resource.children.forEach((member, i) => {
    applyTree(ws, member, use, withScores && (!once || i === 0));
  });
}

/** Adds node health to the scores of everything (Pacemaker Explained, "Tracking Node Health"). */
export function applyHealth(ws: WorkingSet): void {
  const strategy = ws.options.nodeHealthStrategy;
  if (strategy === "none") return;
  for (const node of ws.nodes) {
    if (node.healthScore === 0) continue;
    for (const resource of ws.resources) {
      if (node.healthScore < 0 && resource.config.allowUnhealthyNodes) continue;
      addUse(ws, {
        id: `node health (${strategy})`,
        resource,
        roleFilter: ROLE.unknown,
        discovery: "always",
        scores: [{ node, score: node.healthScore }],
      });
    }
  }
}

function applyStickiness(ws: WorkingSet, resource: Resource): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) applyStickiness(ws, child);
    return;
  }
  const { runningOn } = resource.found;
  const hasCopies = runningOn.length > 1;
  const node = hasCopies ? monitoredCopy(ws, resource) : runningOn[0];
  const configured = ws.status.staysPut === true ? INFINITY_SCORE : resource.config.stickiness;
  const stickiness = hasCopies ? Math.max(1, configured) : configured;
  if (!resource.managed || stickiness < 1 || !node) return;
  if (!ws.options.symmetric && !resource.assignment.allowed.has(node.index)) return;
  resource.assignment.allowed.add(node.index, stickiness, stickinessSource(resource));
}

/** The node with the copy that the cluster runs, if the others were merely found by probes. */
function monitoredCopy(ws: WorkingSet, { found }: Resource): Node | undefined {
  if (ws.definition.keepsMonitoredCopy !== true) return undefined;
  const monitored = found.runningOn.filter(({ index }) =>
    found.histories[index]?.entries.some(({ record }) => showsOwnCopy(record)),
  );
  return monitored.length === 1 ? monitored[0] : undefined;
}

/** A start counts too, so that the result of the first monitor does not change which copy is kept. */
function showsOwnCopy({ operation, intervalMs, rc }: OperationRecord): boolean {
  if (operation === "start") return rc === OCF.success || rc === OCF.pending;
  return intervalMs > 0 && isActiveCode(rc);
}

/** Whether the resource has reached its `migration-threshold` on the node. */
export function thresholdReached(ws: WorkingSet, resource: Resource, node: Node): boolean {
  if (resource.config.migrationThreshold === 0 || resource.found.failureIgnored) return false;
  const { count } = ws.services.failcount(resource, node);
  return count > 0 && resource.config.migrationThreshold - count <= 0;
}

function banFailed(ws: WorkingSet, resource: Resource, node: Node): void {
  if (resource.children.length > 0) {
    for (const child of resource.children) banFailed(ws, child, node);
    return;
  }
  if (resource.actions.tasks.get("clear_failcount")?.some((action) => action.node === node)) return;
  if (!thresholdReached(ws, resource, node)) return;
  // A failure in an anonymous clone bans the whole clone from the node.
  const banned = resource.cloneConfig.isUnique || !resource.parent ? resource : topOf(resource);
  const { count } = ws.services.failcount(resource, node);
  const isFatal = count >= INFINITY_SCORE;
  const reached = `migration-threshold ${resource.config.migrationThreshold} reached`;
  banTree(banned, node, isFatal ? "it has failed there" : reached);
}

function banTree(resource: Resource, node: Node, why: string): void {
  for (const child of resource.children) banTree(child, node, why);
  resource.assignment.allowed.add(node.index, -INFINITY_SCORE, failedBan(why));
}

function applyExclusive(resource: Resource, node: Node): void {
  if (!resource.assignment.exclusiveDiscovery && !topOf(resource).assignment.exclusiveDiscovery)
    return;
  for (const child of resource.children) applyExclusive(child, node);
  if (!resource.assignment.allowed.has(node.index)) return;
  if ((resource.assignment.discovery?.[node.index] ?? 0) === DISCOVERY.exclusive) return;
  resource.assignment.allowed.ban(node.index, "resource-discovery=exclusive elsewhere");
}

/** Applies everything that depends on the node alone: locations, stickiness, failures. */
export function applyNodeCriteria(ws: WorkingSet): void {
  for (const use of ws.locations) if (!use.isBonus) applyTree(ws, use.resource, use, true);
  for (const resource of ws.resources) applyStickiness(ws, resource);
  for (const use of ws.locations) if (use.isBonus) applyTree(ws, use.resource, use, true);
  const failing = new Set(ws.nodes.filter((node) => ws.services.anyFailcount(node)));
  // Bundled resources use exclusive discovery on their bundle's nodes.
  const exclusive =
    ws.bundleNodes.size > 0 || ws.locations.some(({ discovery }) => discovery === "exclusive");
  if (failing.size === 0 && !exclusive) return;
  for (const resource of ws.resources) {
    for (const node of ws.nodes) {
      if (failing.has(node)) banFailed(ws, resource, node);
      if (exclusive) applyExclusive(resource, node);
    }
  }
}
