import type { Override } from "../model/cluster/cib.ts";
import { isTargeted } from "../model/definition/node-sites.ts";
import type { NodeReport, ResourceReport, StatusReport } from "../model/reports/status-report.ts";
import type { Disruption } from "./disruptions.ts";
import type { LastOperation } from "./last-operations.ts";
import { unserved } from "./report-facts.ts";

/*
 * Finds what an operator did to stop a resource. Each act has a key. The answer depends only on the status, the
 * definition and the timeline, so every DC gives the same one.
 */

/** The facts about primitives that a status report lacks. */
export interface ResourceFacts {
  /** The primitive itself, and those without which it cannot run. */
  needs(primitive: string): ReadonlySet<string>;
  readonly last: ReadonlyMap<string, LastOperation>;
}

/** The keys of everything that operators have taken out of service. */
export function takenOut({ overrides, nodes, resources }: StatusReport): string[] {
  return [
    ...overrides.map(({ id }) => id),
    ...nodes.flatMap(nodeKeys),
    ...nodes.flatMap(voteKeys),
    ...resources.flatMap(roleKeys),
  ];
}

/** The keys of the acts that explain why this very resource is down. */
export function plannedCauses(
  { name, problem }: Disruption,
  report: StatusReport,
  facts: ResourceFacts,
): string[] {
  const needs = facts.needs(name);
  const rows = report.resources.filter(({ resource }) => needs.has(resource));
  const down = new Set([name, ...unserved(rows, report)]);
  const targets = targetsOf(rows, report);
  return [
    ...rows.flatMap(roleKeys),
    ...[...down].flatMap((id) => evictions(facts.last.get(id), targets, report)),
    ...allNodesOut(targets, report),
    ...(problem.code === "NO_QUORUM" ? missingVotes(report) : []),
    // Resources stop in advance if leaving nodes will end the quorum.
    ...report.warnings.flatMap(({ code }) => (code === "WINDING_DOWN" ? code : [])),
  ];
}

/** The names whose ban keeps these primitives off a node. A ban of any member applies to its group. */
function targetsOf(rows: readonly ResourceReport[], { resources }: StatusReport): Set<string> {
  const own = new Set(
    rows.flatMap(({ resource, group, clone }) => [resource, group ?? [], clone ?? []].flat()),
  );
  for (const { resource, group } of resources)
    if (group !== null && own.has(group)) own.add(resource);
  return own;
}

/** The acts that drove a resource off the node where it last ran. An act that followed its stop did not cause it. */
function evictions(
  last: LastOperation | undefined,
  targets: ReadonlySet<string>,
  report: StatusReport,
): string[] {
  const node = report.nodes.find(({ name }) => name === last?.node);
  if (last === undefined || node === undefined) return [];
  const { stoppedAt = report.at, isLeaving } = last;
  const isCause = isLeaving || last.stoppedAt === undefined || node.why?.code === "ATTRIBUTE";
  return [
    ...overridesOn(node, targets, report).flatMap(({ id, at }) =>
      isLeaving || at <= stoppedAt ? id : [],
    ),
    ...(isCause ? nodeKeys(node) : []),
  ];
}

function allNodesOut(targets: ReadonlySet<string>, report: StatusReport): string[] {
  const keys = report.nodes
    .filter(({ role }) => role === "full")
    .map((node) => [...overridesOn(node, targets, report).map(({ id }) => id), ...nodeKeys(node)]);
  return keys.every((each) => each.length > 0) ? keys.flat() : [];
}

/** The standbys and bans that keep the targets off a node. */
function overridesOn(
  node: NodeReport,
  targets: ReadonlySet<string>,
  { overrides }: StatusReport,
): Override[] {
  return overrides.filter(({ kind, target, node: banned }) =>
    kind === "ban"
      ? banned === node.name && targets.has(target)
      : kind === "standby" && isTargeted(target, node),
  );
}

/** The nodes that have left cleanly, if their votes would restore the quorum. */
function missingVotes({ nodes, quorum }: StatusReport): string[] {
  const left = nodes.filter((node) => voteKeys(node).length > 0);
  const votes = left.reduce((sum, node) => sum + node.votes, quorum.votes);
  return votes >= quorum.needed ? left.flatMap(voteKeys) : [];
}

/** A node stops its resources while it is leaving. */
function nodeKeys({ name, why }: NodeReport): string[] {
  const isStandby = why?.code === "ATTRIBUTE" && why.name === "standby";
  return isStandby || why?.code === "LEAVING" || why?.code === "LEFT" ? [`node ${name}`] : [];
}

/** A node may end the quorum once it has left. */
function voteKeys({ name, why }: NodeReport): string[] {
  return why?.code === "LEFT" ? [`vote ${name}`] : [];
}

function roleKeys({ resource, targetRole }: ResourceReport): string[] {
  return targetRole === "Stopped" || targetRole === "Unpromoted"
    ? [`${targetRole} ${resource}`]
    : [];
}
