import type { ShownSimulation } from "../../model/reports/node-loss.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import type { ClusterReport } from "../../model/reports/simulated-state.ts";

/** The output of `simulate --json`, a stable format. */
export function simulationJson({ before, plan, after, nodeLoss }: ShownSimulation): unknown {
  return {
    ...(nodeLoss && { nodeLoss }),
    summary: plan.summary,
    actions: plan.actions.map(actionJson),
    revised: reportJson(after),
    current: reportJson(before),
    ...(plan.notices.length === 0 ? {} : { notices: plan.notices }),
    ...(plan.recheckAt === undefined ? {} : { recheckAt: plan.recheckAt }),
  };
}

function actionJson(action: PlanAction): unknown {
  const { id, kind, resource, operation, node, intervalMs, after, notify, reason } = action;
  return { id, kind, resource, operation, node, intervalMs, after, notify, reason };
}

function reportJson(report: ClusterReport): unknown {
  const nodes = report.nodes.map(({ name, ...rest }) => [name, rest]);
  return { nodes: Object.fromEntries(nodes), resources: report.resources };
}
