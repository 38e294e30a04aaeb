import { setTimeout as sleep } from "node:timers/promises";
import { oneLine, withList } from "../../core/listed-text.ts";
import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";
import type { Shortfall } from "../../health/redundancy.ts";
import type { ControlClient } from "../../io/control/control-client.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import { CliError } from "./cli-error.ts";
import { settleUntilStable } from "./settle.ts";

const POLL_MS: Millis = 500;
const SHOWN_MAX = 8;

/** A state that the cluster reaches outside any transition, for example when a node boots or a replica catches up. */
export interface AwaitedState {
  /** Completes "timed out waiting until". */
  readonly goal: string;
  missing(report: StatusReport): Promise<readonly Shortfall[]> | readonly Shortfall[];
}

/** Waits until the cluster has settled and nothing is missing. A TIMED_OUT error lists what is. */
export async function awaitState(
  client: ControlClient,
  timeoutMs: Millis,
  { goal, missing }: AwaitedState,
): Promise<StatusReport> {
  const deadline = performance.now() + timeoutMs;
  const left = (): Millis => deadline - performance.now();
  for (; ; await sleep(POLL_MS)) {
    let report = await client.request({ method: "status" });
    let lacking = await missing(report);
    if (lacking.length === 0) {
      report = await settleUntilStable(client, Math.max(POLL_MS, Math.round(left())));
      lacking = await missing(report);
      // Another transition may have begun since the cluster settled.
      if (lacking.length === 0 && report.transition.state === "idle") return report;
    }
    if (left() > 0) continue;
    const headline = `timed out after ${spanText(timeoutMs)} waiting until ${goal}`;
    const texts = [...new Set(lacking.map(({ text }) => oneLine(text)))];
    const hint = lacking.find(({ help }) => help !== undefined)?.help ?? "paceline status";
    throw new CliError("TIMED_OUT", withList(headline, texts.slice(0, SHOWN_MAX)), hint);
  }
}
