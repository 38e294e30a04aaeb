import { withList } from "../../core/listed-text.ts";
import { isPlacedAsAsked, outageWords } from "../../health/expected-outcome.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { Override } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { ResourceReport, StatusReport } from "../../model/reports/status-report.ts";
import { awayWords, obstacleOf, obstacleText } from "../../model/text/obstacles.ts";
import { overrideRemoval, overrideWords } from "../../model/text/override-words.ts";
import { replicationNotes } from "../../views/status/replication-text.ts";
import {
  type ChangePlan,
  planChange,
  refuse,
  reviewDestinations,
  type WantedChange,
} from "../common/change-plan.ts";
import type { CliContext } from "../common/cli-context.ts";
import type { PlanOptions } from "../common/program-options.ts";
import { rowsOf } from "../common/report-names.ts";

/** A `migrate` to its node, or a `ban` from the node on which the resource runs. */
type Move = Omit<Override, "at">;

/** A ban and a move for the same node conflict. The newer one replaces the older one. */
export function contradicted(
  { overrides }: StatusReport,
  { kind, target, node }: Move,
): Override[] {
  const other = kind === "ban" ? "migrate" : "ban";
  return overrides.filter(
    (each) => each.kind === other && each.target === target && each.node === node,
  );
}

/**
 * Plans `resource migrate`. Earlier moves of the resource or its group are replaced if only they prevent it. Throws if the
 * resource would not move, or if another would stop.
 */
export async function planMove(
  context: CliContext,
  client: ControlClient,
  { report, move }: { readonly report: StatusReport; readonly move: Move },
  options: PlanOptions,
): Promise<ChangePlan> {
  const remove = contradicted(report, move);
  const first = await planChange(client, report, { override: move, remove });
  if (first.unknown !== undefined && !options.force) throw first.unknown;
  const earlier = earlierMoves(report, move).filter((each) => !remove.includes(each));
  const second =
    isCarriedOut(first, move) || earlier.length === 0
      ? first
      : await planChange(client, report, { override: move, remove: [...remove, ...earlier] });
  const plan = isCarriedOut(second, move) ? second : first;
  reviewDestinations(context, plan, options);
  if (!isCarriedOut(plan, move) && plan.unknown === undefined) {
    const { message, hint } = refusal(second, move);
    const remedy = await findRemedy(client, second, move);
    refuse(context, options, { code: "NO_SUCCESSOR", message, hint: remedy ?? hint });
  }
  return plan;
}

/** The earlier moves that oppose this one. A group moves as a whole, whichever member was named. */
function earlierMoves(report: StatusReport, move: Move): Override[] {
  const group = rowsOf(report, move.target)[0]?.group ?? move.target;
  const names = [move.target, group, ...rowsOf(report, group).map(({ resource }) => resource)];
  return report.overrides.filter(
    ({ id, kind, purpose, target, node }) =>
      (kind === "migrate" || purpose === "move") &&
      id !== move.id &&
      names.includes(target) &&
      (kind === move.kind) !== (node === move.node),
  );
}

const OVERRIDES_TRIED = 8;

/** Finds one command after which the move would succeed: the end of an override, or a cleanup. */
async function findRemedy(
  client: ControlClient,
  { report, remove = [] }: ChangePlan,
  move: Move,
): Promise<string | undefined> {
  const helps = async (change: WantedChange): Promise<boolean> => {
    const plan = await planChange(client, report, { override: move, remove, ...change });
    return plan.unknown === undefined && isCarriedOut(plan, move);
  };
  const others = report.overrides.filter((each) => each.id !== move.id && !remove.includes(each));
  for (const each of others.slice(-OVERRIDES_TRIED)) {
    if (await helps({ remove: [...remove, each] }))
      return `if you want to end that (${overrideWords(each)}): ${overrideRemoval(each, report)}`;
  }
  const rows = rowsOf(report, move.target);
  if (rows.some(({ blocked }) => blocked !== null)) return undefined;
  return (await helps({ cleanup: { resource: move.target } }))
    ? `when the cause of its failure is gone: paceline resource cleanup ${move.target}`
    : undefined;
}

function isCarriedOut(plan: ChangePlan, move: Move): boolean {
  return plan.stopped.length === 0 && isPlacedAsAsked(plan.report, plan.changes, move);
}

function refusal(plan: ChangePlan, move: Move): { message: string; hint: string } {
  const { report, stopped } = plan;
  const { kind, target, node = "" } = move;
  const rows = rowsOf(report, target);
  const isOwn = ({ resource }: ResourceReport) => rows.some((row) => row.resource === resource);
  const others = report.nodes.filter(({ name, role }) => name !== node && role !== "witness");
  const candidates = kind === "migrate" ? [node] : others.map(({ name }) => name);
  const [first] = stopped;
  if (
    first !== undefined &&
    !stopped.some(isOwn) &&
    isPlacedAsAsked(plan.report, plan.changes, move)
  ) {
    const message = `if ${target} moved, ${outageWords(stopped)}`;
    const hint = `see why: paceline explain ${first.resource}; to move it anyway, add --force`;
    return { message, hint };
  }
  const headline =
    kind === "migrate" ? `${target} cannot move to ${node}` : `no other node can run ${target}`;
  const fixed = rows.find(({ managed, blocked }) => !managed || blocked !== null);
  const reasons =
    fixed === undefined
      ? candidates.flatMap((each) => obstaclesOn(plan, rows, each))
      : [`${fixed.resource} is ${fixed.blocked ? "blocked" : "unmanaged or in maintenance"}`];
  const hint =
    fixed?.blocked?.command ??
    `paceline explain ${[target, ...(kind === "migrate" ? [node] : [])].join(" ")}`;
  return { message: withList(headline, [...new Set(reasons)]), hint };
}

/** Why the rows cannot run or be promoted on a node, as far as that is known. */
function obstaclesOn(
  { report, placements = [] }: ChangePlan,
  rows: readonly ResourceReport[],
  node: string,
): string[] {
  const stateOf = (name: string) => report.nodes.find((each) => each.name === name)?.state;
  const away = awayWords(node, stateOf);
  if (away !== undefined) return [`${node}: ${away}`];
  const instance = rows.find(({ promotable, nodes }) => promotable && nodes.includes(node));
  if (instance !== undefined) {
    const notes = replicationNotes(instance).join(", ");
    return [`${node}: its instance cannot be promoted${notes && ` (${notes})`}`];
  }
  const obstacles = placements
    .filter(({ resource }) => rows.some((row) => row.resource === resourceIdOf(resource)))
    .flatMap(({ scores }) => scores.filter((each) => each.node === node))
    .flatMap((score) => obstacleOf(score, stateOf) ?? []);
  return obstacles.slice(0, 1).map((each) => `${node}: ${obstacleText(each)}`);
}
