import { createInterface } from "node:readline/promises";
import { errorText } from "../../core/error-text.ts";
import { plan } from "../../policy/make-plan.ts";
import { simulate } from "../../policy/outcome/simulation.ts";
import type { CliContext } from "../common/cli-context.ts";
import { readSimulationInput } from "./simulate-input.ts";
import { simulationJson } from "./simulate-json.ts";

/**
 * Reads lines of the form `{"cib": path, "at": time or null}`, and writes one line of JSON for
 * each.
 */
export async function simulateBatch(
  context: CliContext,
  input: NodeJS.ReadableStream,
): Promise<void> {
  for await (const line of createInterface({ input })) {
    if (line.trim() !== "") context.out(`${JSON.stringify(answer(line, context.now()))}\n`);
  }
}

/** An error becomes that line's result, so that the batch continues. */
function answer(line: string, now: number): unknown {
  try {
    const { cib, at } = JSON.parse(line) as { cib?: unknown; at?: unknown };
    if (typeof cib !== "string") return { error: "a line needs a path: cib" };
    const time = typeof at === "string" ? at : undefined;
    const input = readSimulationInput(cib, time, now);
    return simulationJson(simulate(plan, input.definition, input.status, input.now));
  } catch (error) {
    return { error: errorText(error) };
  }
}
