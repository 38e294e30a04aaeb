import { formatScore } from "../model/definition/score.ts";
import type { SummaryRow } from "../model/reports/plan.ts";
import { HELPER_EXIT, type Helper, HelperError } from "./helper-context.ts";
import { type OptionTable, parseOptions } from "./helper-options.ts";

const CRM_SIMULATE: OptionTable = {
  live: ["flag", "L", "live-check"],
  scores: ["flag", "s", "show-scores"],
  ignored: ["flag", "R", "run", "S", "simulate", "Q", "quiet", "V", "verbose"],
};

/** `crm_simulate -Ls`: allocation scores, then running and planned actions. Agents poll until there are none. */
export const crmSimulate: Helper = async (context, args) => {
  const options = parseOptions(args, CRM_SIMULATE);
  if (!options.has("live")) {
    const message = "only --live-check is understood; for files there is paceline simulate";
    throw new HelperError(HELPER_EXIT.unimplemented, message);
  }
  // In this order, an action that begins between the two requests is not missed.
  const { placements, changes } = await context.ask({ method: "explain" });
  const { transition } = await context.ask({ method: "status" });
  for (const { resource, scores } of options.has("scores") ? placements : []) {
    for (const { node, score } of scores) {
      context.out(
        `pcmk__primitive_assign: ${resource} allocation score on ${node}: ${formatScore(score)}\n`,
      );
    }
  }
  const actions = new Set([
    ...transition.running.map(({ operation, resource, node }) =>
      actionText({ action: operation, resource: resource ?? "", node }),
    ),
    ...changes.map(actionText),
  ]);
  if (actions.size === 0 && transition.state !== "idle") {
    actions.add(`waiting: ${transition.waitingFor ?? "for the next action"}`);
  }
  context.out(`Transition Summary:\n${[...actions].map((each) => `  * ${each}\n`).join("")}`);
  return 0;
};

function actionText({ action, resource = "", node, from, to, blocked }: SummaryRow): string {
  const places = [...new Set([from, to ?? node])].filter(Boolean).join(" -> ");
  return `${action} ${resource} ( ${places} )${blocked ? " blocked" : ""}`;
}
