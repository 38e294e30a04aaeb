import type { AvailabilityPromise } from "./availability-promise.ts";
import { FRESH_MS, type WriterRun } from "./ledger.ts";
import type { PowerLoss } from "./machine-room.ts";

/*
 * Judges availability while a fault lasts, from a service's ledger and from the power switches.
 *
 * 1. If service is promised, it resumes within the bound, and runs until the phase ends.
 * 2. Once it has resumed, it stays where it is.
 * 3. If the node that serves keeps its quorum, the service is not interrupted.
 * 4. No node loses power after the bound.
 * 5. No node loses power twice for one fault.
 */

/** The time from one event during a fault to the next, or to the repair. */
export interface Phase extends AvailabilityPromise {
  readonly from: number;
  readonly to: number;
}

/** Describes a violation of rules 1 to 3. */
export function findUnavailability(phase: Phase, runs: readonly WriterRun[]): string | undefined {
  if (phase.service === "may-wait") return undefined;
  const [first, second] = runs.filter(({ from }) => from > phase.from);
  const start = ({ node, from }: WriterRun) => `on ${node} after ${from - phase.from} ms`;
  if (first !== undefined) {
    if (phase.service === "continues")
      return `was started ${start(first)}, although the node that served had quorum`;
    if (first.from > phase.from + phase.boundMs) return `resumed too late, ${start(first)}`;
    if (second !== undefined) return `resumed ${start(first)}, and again ${start(second)}`;
  }
  const isRunning = runs.some(({ to }) => to >= phase.to - FRESH_MS);
  return isRunning ? undefined : `does not run after ${phase.to - phase.from} ms`;
}

/** Describes a violation of rules 4 and 5. `losses` are those since the fault began. */
export function findExcessFencing(phase: Phase, losses: readonly PowerLoss[]): string | undefined {
  for (const { node, at } of losses) {
    const times = losses.filter((each) => each.node === node).length;
    if (times > 1) return `${node} lost power ${times} times`;
    if (at > phase.from + phase.boundMs) return `${node} lost power after ${at - phase.from} ms`;
  }
  return undefined;
}
