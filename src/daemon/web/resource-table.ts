import type { WallTime } from "../../core/units.ts";
import type { Problem } from "../../health/problem.ts";
import { isGone } from "../../health/report-facts.ts";
import { downSince } from "../../model/reports/down-times.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { byPrimitive } from "../../monitoring/availability.ts";
import type { AddressResource } from "../../policy/address-resources.ts";
import { isStoppedOnPurpose, isUnconfirmed } from "../../views/status/resource-view.ts";
import { type DayBar, dayBar, type LastFailure, type ResourcePast } from "./resource-past.ts";
import { cloneState, instanceNotes, instanceState, type ShownState } from "./resource-state.ts";

export interface TableSource {
  readonly report: StatusReport;
  readonly problems: readonly Problem[];
  readonly past: ResourcePast | undefined;
  readonly addresses: readonly AddressResource[];
  readonly at: WallTime;
}

/** A primitive or an instance of a clone. The heading of a group has no state. */
export interface TableRow extends Partial<ShownState> {
  readonly id: string;
  readonly depth: number;
  /** The kind of a group or clone, or the address of an address. */
  readonly label?: string;
  readonly notes?: readonly string[];
  readonly nodes?: readonly string[];
  readonly since?: WallTime | null;
  readonly failure?: LastFailure;
  readonly day?: DayBar;
}

/** The resources in the order of the definition, except that those in trouble come first. */
export function resourceTable(source: TableSource): TableRow[] {
  const families = new Map<string, ResourceReport[][]>();
  const shown = source.report.resources.filter((row) => !isGone(row));
  for (const [id, rows] of byPrimitive(shown)) {
    const name = rows[0]?.group ?? id;
    families.set(name, [...(families.get(name) ?? []), rows]);
  }
  const rank = (rows: readonly TableRow[]): number =>
    Math.min(...rows.map(({ tone = "good" }) => RANKS[tone]));
  return [...families.values()]
    .map((members) => familyRows(members, source))
    .sort((a, b) => rank(a) - rank(b))
    .flat();
}

/** A resource keeps its place while it starts or stops. */
const RANKS = { bad: 0, unknown: 1, warn: 2, good: 2, off: 2 };

function familyRows(members: readonly ResourceReport[][], source: TableSource): TableRow[] {
  const { group, clone } = members[0]![0]!;
  const kind = clone === null ? undefined : `clone ${clone}`;
  if (group === null) return members.flatMap((rows) => primitiveRows(rows, 0, source, kind));
  return [
    { id: group, depth: 0, label: kind === undefined ? "group" : `group in ${kind}` },
    ...members.flatMap((rows) => primitiveRows(rows, 1, source)),
  ];
}

/** The history belongs to the primitive: a clone is available while any instance serves. */
function primitiveRows(
  rows: readonly ResourceReport[],
  depth: number,
  source: TableSource,
  kind?: string,
): TableRow[] {
  const { past, addresses, at } = source;
  const { resource: id, clone } = rows[0]!;
  const failure = past?.failures.get(id);
  const label = kind ?? addresses.find((each) => each.id === id)?.address;
  const whole = { day: dayBar(past, id, at), ...(failure && { failure }), ...(label && { label }) };
  if (clone === null) return rows.map((row) => ({ ...instanceRow(row, depth, source), ...whole }));
  const instances = rows.filter((row) => !isStoppedOnPurpose(row));
  return [
    { id, depth, ...trusted(cloneState(rows), source), ...whole },
    ...instances.map((row) => instanceRow(row, depth + 1, source)),
  ];
}

function instanceRow(row: ResourceReport, depth: number, source: TableSource): TableRow {
  const { id, nodes, mayRunOn = [] } = row;
  const problems = source.problems.filter((each) => isAbout(row, each));
  return {
    ...{ id, depth, ...trusted(instanceState(row, problems), source) },
    notes: instanceNotes(row, source.report),
    nodes: nodes.filter((node) => !mayRunOn.includes(node)),
    since: stateSince(row, source.past),
  };
}

function isAbout(row: ResourceReport, { rows, resource, node }: Problem): boolean {
  // The row of the clone shows its own problems.
  if (resource === row.clone) return false;
  if (rows !== undefined) return rows.includes(row);
  const isHere = node === undefined || row.nodes.includes(node);
  return isHere && (resource === row.id || resource === row.resource);
}

/** An old report must not look like a healthy cluster. */
function trusted(shown: ShownState, { problems }: TableSource): ShownState {
  if (shown.tone !== "good" || !problems.some(({ code }) => code === "STATUS_STALE")) return shown;
  return { state: `Last seen: ${shown.state}`, tone: "unknown" };
}

/** A failed or starting instance keeps its role, so the time of its role is not that of its state. */
function stateSince(row: ResourceReport, past: ResourcePast | undefined): WallTime | null {
  const { id, role, nodes, clone, failed, blocked, pending } = row;
  if (isUnconfirmed(row)) return null;
  const isDown = failed || blocked !== null || pending?.operation === "start";
  if (!isDown || role === "Stopped") return row.since;
  const [node] = clone === null ? [] : nodes;
  const since = past && downSince(past.histories, { id, ...(node !== undefined && { node }) });
  return since ?? pending?.since ?? null;
}
