import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import {
  type PrimitiveDefinition,
  primitivesIn,
} from "../../model/definition/policy-definition.ts";
import { optionsOf, resolvedResources } from "../../model/definition/resolved-resources.ts";
import { unsupportedParts } from "../../model/definition/unsupported.ts";
import { downSince } from "../../model/reports/down-times.ts";
import { holdsOn } from "../../model/reports/hold-catalogue.ts";
import type { BlockedReason, Placement, Plan, Role } from "../../model/reports/plan.ts";
import type { StoppedReason } from "../../model/reports/status-codes.ts";
import type {
  BlockedReport,
  ResourceReport,
  TransitionReport,
} from "../../model/reports/status-report.ts";
import { type StateOf, unplacedReason } from "../../model/text/obstacles.ts";
import { stoppedWords } from "../../model/text/status-words.ts";
import { historyOf } from "../contracts/status-delta.ts";
import { stopsAllResources } from "../settings/cluster-properties.ts";
import { chainTo, failcountsOf } from "../state/failure-reports.ts";
import { placementsByPrimitive, spareInstances } from "../state/placed-instances.ts";
import { withBlocks } from "./block-reports.ts";
import type { ReportSource } from "./report-source.ts";
import { troubleOf } from "./resource-troubles.ts";

/** The part of a report's source that resources are reported from. */
export type ResourceSource = Pick<
  ReportSource,
  | "self"
  | "definition"
  | "policy"
  | "plan"
  | "dc"
  | "acting"
  | "quorum"
  | "collected"
  | "untold"
  | "lastPlaced"
  | "activeHere"
  | "blocks"
  | "nextTry"
  | "transition"
  | "wall"
  | "timeline"
  | "histories"
  | "drills"
  | "longest"
  | "failovers"
  | "worstFailovers"
> & { readonly stateOf: StateOf };

/** One row per primitive instance, in the order of the definition. */
export function resourceReports(source: ResourceSource): ResourceReport[] {
  const rows: ResourceReport[] = [];
  const placed = placementsByPrimitive(source.plan);
  const spare = spareInstances(source.plan);
  for (const primitive of source.definition.policy.resources.flatMap(primitivesIn)) {
    const placements = placed.get(primitive.id);
    placed.delete(primitive.id);
    if (placements === undefined) rows.push(row(source, primitive, undefined));
    else {
      const taken = new Set(placements.flatMap(({ current }) => current.nodes));
      for (const placement of placements) {
        rows.push(row(source, primitive, placement, { spare: spare.has(placement), taken }));
      }
    }
  }
  for (const placements of placed.values()) {
    for (const placement of placements) rows.push(row(source, undefined, placement));
  }
  return withBlocks(withUnsupported(source, rows), source.blocks ?? [], (id) => ({
    ...row(source, undefined, undefined),
    ...{ id, resource: id, orphan: true },
  }));
}

function withUnsupported(
  { definition, plan }: ResourceSource,
  rows: ResourceReport[],
): ResourceReport[] {
  const parts = unsupportedParts(definition.policy);
  if (parts.length === 0) return rows;
  const collectives = new Map(plan?.placements.map((each) => [each.resource, each.collective]));
  return rows.map((each) => {
    const part = parts.find(({ id }) => id === each.resource || id === collectives.get(each.id));
    if (part === undefined || each.targetRole === "Stopped") return each;
    const blocked = { code: "UNSUPPORTED", reason: part.reason, command: "paceline config edit" };
    return { ...each, blocked };
  });
}

/** The other instances of the same primitive. */
interface Siblings {
  /** The clone has more instances than eligible nodes, and this one is surplus. */
  readonly spare: boolean;
  /** Nodes on which an instance is active. */
  readonly taken: ReadonlySet<string>;
}

/**
 * Nodes record instances of anonymous clones without their number. The history on a node with no active instance
 * is attributed to the stopped one.
 */
function namesOn(
  id: string,
  base: string,
  nodes: readonly string[],
  { spare, taken }: Siblings,
): (node: string) => readonly string[] {
  return (node) => {
    const isHere = nodes.length === 0 ? !spare && !taken.has(node) : nodes.includes(node);
    return id !== base && isHere ? [id, base] : [id];
  };
}

function row(
  source: ResourceSource,
  primitive: PrimitiveDefinition | undefined,
  placement: Placement | undefined,
  among: Siblings = { spare: false, taken: new Set() },
): ResourceReport {
  const id = placement?.resource ?? primitive?.id ?? "";
  const base = primitive?.id ?? resourceIdOf(id);
  const chain = chainTo(source.definition.policy.resources, base);
  const clone = chain.find((entry) => entry.kind === "clone");
  const hereOnly = placement === undefined && source.activeHere.includes(id);
  const role = placement?.current.role ?? (hereOnly ? "Started" : "Stopped");
  const nodes = placement?.current.nodes ?? (hereOnly ? [source.self] : []);
  const recordedAs = namesOn(id, base, nodes, among);
  const resolved = clone && resolvedResources(source.definition.policy).get(clone.id);
  const isAnonymous = resolved !== undefined && !resolved.isUniqueClone;
  const isMeant = isAnonymous
    ? instanceOn(id, base, nodes, among)
    : ({ resource }: RunningOperation) => resource === id;
  const pending = pendingOf(source.transition, isMeant);
  const targetRole = targetRoleOf(source, base);
  const idle = role === "Stopped" && pending === null && targetRole !== "Stopped";
  const isDown = pending === null && (role === "Stopped" || placement?.blocked === true);
  const nextTry = isDown ? source.nextTry?.(base) : undefined;
  const whyStopped = idle ? stoppedReason(source, base, placement, among) : undefined;
  const failover = source.failovers?.get(base);
  const worstFailover = source.worstFailovers?.get(base);
  const lastDrill = source.drills?.get(base);
  const report: ResourceReport = {
    id,
    resource: base,
    agent: agentText(source, primitive),
    role,
    nodes,
    managed: placement?.managed ?? true,
    failed: placement?.failed ?? false,
    orphan: placement?.orphan ?? false,
    group: chain.find((entry) => entry.kind === "group")?.id ?? null,
    clone: clone?.id ?? null,
    promotable: resolved?.isPromotable === true,
    targetRole,
    blocked: placement?.blocked === true ? blockedReport(source.plan, id, base) : null,
    stoppedReason: whyStopped === undefined ? null : (stoppedWords(whyStopped) ?? null),
    ...(whyStopped === undefined ? {} : { whyStopped }),
    ...(nextTry === undefined ? {} : { nextTry }),
    ...failbackOf(placement, source.wall),
    pending,
    failcounts: failcountsOf(source, id, recordedAs),
    since:
      (role === "Stopped" ? stoppedSince(source, id, isAnonymous, among) : undefined) ??
      sinceOf(source, recordedAs, role, nodes),
    ...(failover === undefined ? {} : { failover }),
    ...(worstFailover === undefined ? {} : { worstFailover }),
    ...(lastDrill === undefined ? {} : { lastDrill }),
  };
  const trouble = troubleOf({ ...report, isOutdated: placement?.outdated === true }, source);
  return trouble === undefined ? report : { ...report, trouble };
}

/** No time is reported for a resource that is already moving, or whose failback is overdue. */
function failbackOf(
  placement: Placement | undefined,
  wall: WallTime,
): Pick<ResourceReport, "failback"> {
  const { failback, current, next } = placement ?? {};
  if (failback === undefined || failback.at <= wall) return {};
  const stays = next?.nodes[0] === current?.nodes[0];
  return stays ? { failback: { node: failback.node, at: failback.at } } : {};
}

/** A stopped instance of an anonymous clone stands for the nodes that have none. */
function stoppedSince(
  { histories, definition }: ResourceSource,
  id: string,
  isAnonymous: boolean,
  { spare, taken }: Siblings,
): WallTime | undefined {
  if (histories === undefined || spare) return undefined;
  if (!isAnonymous) return downSince(histories, { id });
  const times = definition.nodes.flatMap(({ name: node }) =>
    taken.has(node) ? [] : (downSince(histories, { id, node }) ?? []),
  );
  return times.length === 0 ? undefined : Math.max(...times);
}

/** Operations that bring an instance into a role. */
const ENTERED_BY: Readonly<Record<Role, readonly string[]>> = {
  Stopped: ["stop", "migrate_to"],
  Started: ["start", "migrate_from"],
  Unpromoted: ["start", "demote"],
  Promoted: ["promote"],
};

/** The time of the last successful operation that put the instance into its role; null if none is recorded. */
function sinceOf(
  source: ResourceSource,
  recordedAs: (node: string) => readonly string[],
  role: Role,
  nodes: readonly string[],
): number | null {
  let latest = 0;
  for (const name of role === "Stopped" ? (source.collected?.memberNames() ?? []) : nodes) {
    const names = recordedAs(name);
    const known = source.collected?.get(name)?.history ?? [];
    const history = names.flatMap((resource) => historyOf(resource, known) ?? []);
    const operations = history.flatMap((entry) => entry.operations);
    for (const { operation, rc, status, lastRcChange = 0 } of operations) {
      if (rc !== 0 || status !== 0 || !ENTERED_BY[role].includes(operation)) continue;
      latest = Math.max(latest, lastRcChange);
    }
  }
  return latest === 0 ? null : latest * 1000;
}

/** The target role from the definition and overrides, if they set one. */
function targetRoleOf(source: ResourceSource, id: string): Role | null {
  if (stopsAllResources(source.policy, source.plan)) return "Stopped";
  return optionsOf(source.policy, id).possible("target-role")[0] ?? null;
}

function agentText(source: ResourceSource, primitive: PrimitiveDefinition | undefined): string {
  const template = source.definition.policy.templates.find((t) => t.id === primitive?.template);
  const agent = primitive?.agent ?? template?.agent;
  if (agent === undefined) return "";
  return [agent.class, ...(agent.provider === undefined ? [] : [agent.provider]), agent.type].join(
    ":",
  );
}

type RunningOperation = TransitionReport["running"][number];

/** A plan may renumber the instances of an anonymous clone, so they are identified by their node. */
function instanceOn(
  id: string,
  base: string,
  nodes: readonly string[],
  { taken }: Siblings,
): (operation: RunningOperation) => boolean {
  return ({ resource, node }) => {
    if (nodes.length === 0) return resource === id && !taken.has(node);
    return resource?.replace(/:\d+$/, "") === base && nodes.includes(node);
  };
}

function pendingOf(
  transition: TransitionReport,
  isMeant: (operation: RunningOperation) => boolean,
): ResourceReport["pending"] {
  const running = transition.running.find(isMeant);
  if (running === undefined) return null;
  const { operation, node, since, timeoutMs } = running;
  return { operation, node, since, timeoutMs };
}

function blockedReport(plan: Plan | undefined, id: string, base: string): BlockedReport {
  const notice = plan?.notices.find((entry) => entry.resource === id || entry.resource === base);
  return {
    code: notice?.code ?? "BLOCKED",
    reason: notice?.message ?? "a failure that needs an operator's attention",
    ...(notice?.blocked === undefined ? {} : { why: notice.blocked }),
    command: commandAgainst(notice?.blocked, base),
  };
}

function commandAgainst(why: BlockedReason | undefined, resource: string): string {
  if (why?.code === "AWAITS_STOP") return `paceline explain ${why.resource}`;
  return why?.code === "LEFT_ACTIVE"
    ? `paceline fence confirm ${why.node}`
    : `paceline resource cleanup ${resource}`;
}

const blockedStarts = new WeakMap<Plan, ReadonlyMap<string | undefined, string | undefined>>();

/** Why the plan cannot carry out the start of an instance that it has placed. */
function startObstacle(plan: Plan | undefined, { resource }: Placement): string | undefined {
  if (plan === undefined) return undefined;
  if (!blockedStarts.has(plan)) {
    const rows = plan.summary.filter(({ action, blocked }) => blocked && action === "start");
    blockedStarts.set(plan, new Map(rows.map((row) => [row.resource, row.reason])));
  }
  return blockedStarts.get(plan)!.get(resource);
}

/** Why an instance is not running; undefined if it is not expected to run. */
function stoppedReason(
  source: ResourceSource,
  primitive: string,
  placement: Placement | undefined,
  { spare }: Siblings,
): StoppedReason | undefined {
  const { dc, acting, quorum, untold = [] } = source;
  if (dc === null && acting === null) return { code: "NO_DC" };
  const isHalted = !quorum.quorate && !KEEPS_RUNNING.includes(quorum.policy);
  const nodes =
    placement === undefined ? untold : untold.filter((node) => mayRunOn(source, primitive, node));
  if (nodes.length > 0 && !isHalted) return { code: "UNKNOWN", nodes };
  if (spare) return undefined;
  if (!quorum.quorate && quorum.policy !== "ignore") return { code: "NO_QUORUM" };
  if (placement === undefined) return undefined;
  if (placement.next.nodes.length > 0) {
    const [hold] = holdsOn(source.transition, primitive);
    const blockedBy = hold === undefined ? startObstacle(source.plan, placement) : undefined;
    return {
      code: "STARTS",
      ...(blockedBy && { blockedBy }),
      nodes: placement.next.nodes,
      ...(hold && { hold: { ...hold, resources: [primitive] } }),
    };
  }
  return unplacedReason(placement, source.stateOf);
}

/** Values of no-quorum-policy that leave resources active on a side without quorum. */
const KEEPS_RUNNING = ["ignore", "freeze", "demote"];

/**
 * Whether a primitive may run on a node whose status is missing. Scores cannot tell: rules and fail
 * counts depend on that status. The last plan can, since nothing is planned until it has arrived.
 */
function mayRunOn(
  { definition, lastPlaced }: ResourceSource,
  primitive: string,
  node: string,
): boolean {
  if (definition.nodes.some(({ name, role }) => name === node && role === "witness")) return false;
  const placements = lastPlaced?.get(primitive);
  if (placements === undefined) return true;
  return placements.some(({ current, next }) => [...current.nodes, ...next.nodes].includes(node));
}
