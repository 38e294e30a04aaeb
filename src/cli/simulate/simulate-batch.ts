import { errorText } from "../../core/error-text.ts";
import { MIB, tooLarge } from "../../io/storage/bounded-file.ts";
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
  for await (const line of linesOf(input)) {
    if (line.trim() !== "") context.out(`${JSON.stringify(answer(line, context.now()))}\n`);
  }
}

/** The batch may be endless, but a line may not. */
async function* linesOf(input: NodeJS.ReadableStream): AsyncGenerator<string> {
  let rest = "";
  for await (const chunk of input.setEncoding("utf8")) {
    const lines = `${rest}${chunk}`.split("\n");
    rest = lines.pop()!;
    yield* lines;
    if (rest.length > MIB) throw tooLarge("a line of standard input", MIB);
  }
  yield rest;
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
