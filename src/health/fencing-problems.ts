import { agoText } from "../core/time-text.ts";
import type { StatusReport, StatusWarning } from "../model/reports/status-report.ts";
import { heldBackText } from "../model/text/status-words.ts";
import type { Problem } from "./problem.ts";
import { problem } from "./problem.ts";

export function fencingProblems({ fencing, at, warnings }: StatusReport): Problem[] {
  const found: Problem[] = [];
  const holds = heldBackText(fencing);
  if (holds !== null) found.push(problem("FENCING_HELD", { holds }));
  for (const { outcome, target, action, startedAt } of fencing.history) {
    if (outcome !== "pending") continue;
    const values = { target, action, isHeld: holds !== null, ms: at - startedAt };
    found.push(problem("FENCING_PENDING", values, { node: target }));
  }
  for (const { name: device, targets, lastCheck } of fencing.devices) {
    if (lastCheck === null || lastCheck.ok) continue;
    if (warnings.some((each) => isAboutDevice(each, device))) continue;
    const check = { detail: lastCheck.detail, when: agoText(lastCheck.at, at) };
    found.push(problem("FENCE_DEVICE_DOWN", { device, target: targets[0] ?? "NODE", ...check }));
  }
  return found;
}

/** Such a warning says more than the failed check. */
function isAboutDevice({ code, values }: StatusWarning, name: string): boolean {
  return (
    code.startsWith("FENCE_DEVICE_") && (values as { device?: string } | undefined)?.device === name
  );
}
