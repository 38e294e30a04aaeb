import type { StatusReport } from "../../src/model/status-report.ts";

/**
 * A large cluster advertises less often after its start and while it is overloaded. Figures of that time would show
 * too low an idle cost and too long an outage.
 */
export function hasUsualPace({ warnings }: StatusReport): boolean {
  return warnings.every(({ code }) => code !== "PACE_SLOWED");
}
