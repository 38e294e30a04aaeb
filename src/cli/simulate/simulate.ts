import type { Simulation } from "../../policy/outcome/simulation.ts";
import { planDot, simulationText } from "../../views/explain/simulate-view.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { simulateBatch } from "./simulate-batch.ts";
import { printExplanation, simulateCib } from "./simulate-cib.ts";
import { simulationJson } from "./simulate-json.ts";
import type { WhatIfOptions } from "./what-if-options.ts";

export interface SimulateOptions extends WhatIfOptions {
  readonly cib?: string;
  readonly at?: string;
  readonly batch?: boolean;
  readonly dot?: boolean;
  /** RESOURCE or RESOURCE@NODE. */
  readonly explain?: string;
}

/** `paceline simulate`: shows the plan for a Pacemaker CIB and its outcome. */
export async function simulateCommand(
  context: CliContext,
  options: SimulateOptions,
  input: NodeJS.ReadableStream = process.stdin,
): Promise<ExitCode> {
  const { cib, explain } = options;
  if (options.batch === true) {
    await simulateBatch(context, input);
    return EXIT.ok;
  }
  if (cib === undefined) {
    throw usageError("no cluster was given", "paceline simulate --cib FILE");
  }
  const simulation = simulateCib(context, { ...options, cib }, explain !== undefined);
  if (explain === undefined) show(context, simulation, options.dot === true);
  else {
    const [resource, node] = explain.split("@") as [string, string?];
    printExplanation(context, simulation, resource, node);
  }
  return EXIT.ok;
}

function show(context: CliContext, simulation: Simulation, dot: boolean): void {
  if (dot) context.out(planDot(simulation.plan));
  else if (context.json) printJson(context, simulationJson(simulation));
  else context.out(simulationText(simulation, context.paint));
}
