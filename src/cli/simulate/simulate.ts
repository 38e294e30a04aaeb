import type { ShownSimulation } from "../../model/reports/node-loss.ts";
import { lossText, planDot, simulationText } from "../../views/explain/simulate-view.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { simulateBatch } from "./simulate-batch.ts";
import { printExplanation } from "./simulate-cib.ts";
import { simulationJson } from "./simulate-json.ts";
import type { SourceOptions } from "./simulated-source.ts";
import { simulateSource } from "./simulated-source.ts";

export interface SimulateOptions extends SourceOptions {
  readonly batch?: boolean;
  readonly dot?: boolean;
  /** RESOURCE or RESOURCE@NODE. */
  readonly explain?: string;
}

/** `paceline simulate`: shows a plan and its outcome. */
export async function simulateCommand(
  context: CliContext,
  options: SimulateOptions,
  input: NodeJS.ReadableStream = process.stdin,
): Promise<ExitCode> {
  const { explain } = options;
  if (options.batch === true) {
    await simulateBatch(context, input);
    return EXIT.ok;
  }
  const simulation = await simulateSource(context, options, explain !== undefined);
  if (explain === undefined) show(context, simulation, options.dot === true);
  else {
    const [resource, node] = explain.split("@") as [string, string?];
    printExplanation(context, simulation, resource, node);
  }
  return EXIT.ok;
}

function show(context: CliContext, simulation: ShownSimulation, dot: boolean): void {
  if (dot) context.out(planDot(simulation.plan));
  else if (context.json) printJson(context, simulationJson(simulation));
  else context.out(simulationText(simulation, context.paint) + lossText(simulation));
}
