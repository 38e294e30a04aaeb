import { checkOverride } from "../../cib/override-check.ts";
import { didYouMean } from "../../core/suggestion.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { ClusterStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type {
  ControlFailure,
  WhatIfPhase,
  WhatIfReport,
  WhatIfRequest,
} from "../../model/reports/control.ts";
import { explainReport } from "../../model/reports/explain-report.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import { planDuration } from "../../policy/outcome/plan-duration.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import { fail } from "../contracts/replies.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { Forecast } from "../forecast/loss-forecast.ts";
import { forecastLoss } from "../forecast/loss-forecast.ts";
import type { ForecastWorld } from "../forecast/loss-scenario.ts";
import { peerGraceMs } from "../grace/grace-agreement.ts";
import { releaseMs } from "../peers/release-waits.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { actionTimes } from "../reports/action-times.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { withoutFailures } from "../state/forgotten-failures.ts";
import { findHistories } from "./cleanup-requests.ts";

/** The silence after which a node is down regardless of other nodes (`BOUND_INTERVALS` of the detector). */
const DETECTION_INTERVALS = 3;

/** Returns the forecast that answers a what-if request. */
export function whatIfForecast(
  node: NodeFacts,
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  request: WhatIfRequest,
): (world: ForecastWorld) => Forecast<WhatIfReport> {
  const { lost, override, remove = [], cleanup, attribute } = request;
  const wall = node.wall();
  const wanted = override === undefined ? undefined : { ...override, at: wall };
  const report = (plan: Plan, quorate: boolean): WhatIfReport => ({
    ...{ changes: plan.summary, quorate },
    ...timesOf(node, coordinator.status, plan, lost),
    ...laterMoves(plan, wall),
  });
  return function* (world) {
    const isSet = wanted !== undefined || remove.length > 0;
    const policy = isSet
      ? activeDefinition.withOverride(node.cib, wanted, wall, remove)
      : world.policy;
    const given = attribute === undefined ? world.status : withAttribute(world.status, attribute);
    const status =
      cleanup === undefined ? given : cleanedUp(activeDefinition, coordinator, given, cleanup);
    if (lost === undefined) {
      const moved = override?.node === undefined ? undefined : override.target;
      const plan = yield { policy, status, explain: moved !== undefined };
      const placements = moved === undefined ? undefined : explainReport(plan, moved)?.placements;
      return { ...report(plan, isQuorate(node)), ...(placements && { placements }) };
    }
    const { plan, scenario, nodeLoss } = yield* forecastLoss(
      { ...world, policy, status },
      { lost: [lost] },
    );
    return { ...report(plan, scenario.status.quorate), nodeLoss };
  };
}

function laterMoves({ placements }: Plan, wall: WallTime): Pick<WhatIfReport, "later"> {
  const later = placements.flatMap(({ resource, current, next, failback }) => {
    const stays = current.nodes.join() === next.nodes.join();
    if (failback === undefined || !stays || failback.at <= wall) return [];
    // The plan was begun a moment ago.
    const afterMs = Math.ceil((failback.at - wall) / 1_000) * 1_000;
    return [{ resource, to: failback.node, afterMs }];
  });
  return later.length === 0 ? {} : { later };
}

export function refuseWhatIf(
  node: NodeFacts,
  status: CollectedStatus,
  request: WhatIfRequest,
): ControlFailure | undefined {
  const { lost, override, attribute } = request;
  const { definition } = node;
  const wall = node.wall();
  if (override !== undefined) {
    const problem = checkOverride(definition, { ...override, at: wall }, wall);
    if (problem !== undefined) return fail(problem.code, problem.message, problem.hint);
  }
  const concerned = lost ?? attribute?.node;
  if (concerned === undefined || status.isMember(concerned)) return undefined;
  const names = definition.nodes.map(({ name }) => name);
  if (names.includes(concerned)) {
    const why = lost === undefined ? "it has no attributes" : "it can't be lost";
    return fail("NODE_OFFLINE", `${concerned} is not online: ${why}`);
  }
  return fail("UNKNOWN_NODE", `there is no node ${concerned}`, didYouMean(concerned, names));
}

function withAttribute(
  status: ClusterStatus,
  { node, name, value }: NonNullable<WhatIfRequest["attribute"]>,
): ClusterStatus {
  const nodes = status.nodes.map((each) => {
    if (each.name !== node) return each;
    return { ...each, attributes: new Map(each.attributes).set(name, value) };
  });
  return { ...status, nodes };
}

function cleanedUp(
  activeDefinition: ActiveDefinition,
  coordinator: Coordinator,
  status: ClusterStatus,
  { resource, node: where }: NonNullable<WhatIfRequest["cleanup"]>,
): ClusterStatus {
  const { plan } = coordinator;
  if (plan === undefined) return status;
  const unknown = { operation: "", intervalMs: 0, at: 0 };
  const failures = findHistories(activeDefinition, coordinator.status, resource, where).map(
    (each) => ({
      ...each,
      ...unknown,
    }),
  );
  return withoutFailures(status, failures, plan);
}

function timesOf(
  node: NodeFacts,
  status: CollectedStatus,
  { actions, summary }: Plan,
  lost: string | undefined,
): Pick<WhatIfReport, "phases" | "unmeasured"> {
  if (summary.length === 0) return { phases: [], unmeasured: [] };
  const { times, unmeasured } = actionTimes(node, status, actions);
  const timeOf = ({ id }: PlanAction): Millis => times.get(id) ?? 0;
  const fences = actions.filter(({ kind }) => kind === "fence");
  const fencing = fences.reduce((longest, each) => Math.max(longest, timeOf(each)), 0);
  const { advertIntervalMs } = node.definition.messaging;
  const { quick } = quickness(node.definition);
  const waits = summary.some(({ resource = "" }) => !quick.has(resourceIdOf(resource)));
  const graceMs = lost !== undefined && waits ? peerGraceMs(node, lost) : 0;
  const phases: readonly WhatIfPhase[] = [
    {
      phase: "detection",
      ms: lost === undefined ? 0 : DETECTION_INTERVALS * advertIntervalMs + graceMs,
    },
    { phase: "decision", ms: lost === undefined ? 0 : releaseMs(node) },
    { phase: "fencing", ms: fencing },
    { phase: "recovery", ms: planDuration(actions, timeOf) - fencing },
  ];
  return { phases: phases.filter(({ ms }) => ms > 0), unmeasured };
}
