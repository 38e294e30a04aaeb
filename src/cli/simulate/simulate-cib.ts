import { didYouMean } from "../../core/suggestion.ts";
import { explainReport } from "../../model/reports/explain-report.ts";
import type { ShownSimulation } from "../../model/reports/node-loss.ts";
import type { SimulatedPlan } from "../../model/reports/simulated-state.ts";
import { plan } from "../../policy/make-plan.ts";
import { simulate } from "../../policy/outcome/simulation.ts";
import { applyWhatIfs } from "../../policy/outcome/what-if.ts";
import { explainText } from "../../views/explain/simulate-explain.ts";
import { lossText } from "../../views/explain/simulate-view.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { CliError } from "../common/cli-error.ts";
import { reportDiagnostics } from "./cib-diagnostics.ts";
import { knownNames } from "./known-names.ts";
import { readSimulationInput } from "./simulate-input.ts";
import { parseWhatIfs, requireNode, type WhatIfOptions } from "./what-if-options.ts";

/** The CIB file, the simulated time and the what-if changes. */
export interface CibOptions extends WhatIfOptions {
  readonly cib: string;
  readonly at?: string;
}

/** Reads a CIB, prints its diagnostics, applies the what-if changes and simulates. */
export function simulateCib(
  context: CliContext,
  options: CibOptions,
  explain: boolean,
): SimulatedPlan {
  const input = readSimulationInput(options.cib, options.at, context.now());
  reportDiagnostics(context, options.cib, input.diagnostics);
  const { definition, status, now } = input;
  const seconds = Math.floor(now / 1000);
  const changes = parseWhatIfs(options, () => knownNames(definition, status, seconds));
  return simulate(plan, definition, applyWhatIfs(status, changes, seconds), now, explain);
}

/** Explains a resource's placement in a simulated plan, optionally for one node. */
export function printExplanation(
  context: CliContext,
  simulation: ShownSimulation,
  resource: string,
  node: string | undefined,
): void {
  const report = explainReport(simulation.plan, resource);
  if (report === undefined) throw unknownResource(simulation, resource);
  if (node !== undefined) {
    requireNode(
      node,
      simulation.before.nodes.map((each) => each.name),
    );
  }
  if (context.json) printJson(context, { ...report, nodeLoss: simulation.nodeLoss });
  else
    context.out(
      explainText(simulation, report.placements, node, context.paint) + lossText(simulation),
    );
}

function unknownResource({ plan }: SimulatedPlan, name: string): CliError {
  const known = plan.placements.flatMap((each) => [each.resource, each.group, each.collective]);
  const names = [...new Set(known.filter((each) => each !== undefined))];
  const hint = didYouMean(name, names);
  return new CliError("UNKNOWN_RESOURCE", `there is no resource ${name}`, hint);
}
