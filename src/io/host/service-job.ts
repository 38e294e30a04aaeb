import { readFileSync } from "node:fs";
import { runTool } from "../process/run-tool.ts";

/** systemd may be slow to answer: it reloads all units just before the restart in an upgrade. */
const ANSWER_MAX_MS = 5000;

/**
 * Whether systemd stops this process only to start it again. Before RestartKillSignal= (systemd 244)
 * both came as SIGTERM; the job is a "restart" until the process has ended
 * (https://www.freedesktop.org/software/systemd/man/latest/systemctl.html, list-jobs).
 */
export async function isServiceRestart(): Promise<boolean> {
  const unit = ownUnit();
  if (unit === undefined) return false;
  const jobs = await systemctl("list-jobs", "--no-legend", "--no-pager", "--full");
  return hasRestart(jobs, unit);
}

/** Whether systemd is still waiting for this service's readiness notification. */
export async function isServiceStarting(): Promise<boolean> {
  const unit = ownUnit();
  return unit !== undefined && (await systemctl("is-active", unit)).trim() === "activating";
}

/** Resolves with the standard output, which may be incomplete after an error. */
export async function systemctl(...args: readonly string[]): Promise<string> {
  const options = { timeoutMs: ANSWER_MAX_MS, fastPath: true };
  return (await runTool(["systemctl", ...args], options)).stdout;
}

/** `systemctl list-jobs` prints number, unit, type and state. */
export function hasRestart(jobs: string, unit: string): boolean {
  return jobs.split("\n").some((line) => {
    const [, name, type] = line.trim().split(/\s+/);
    return name === unit && type === "restart";
  });
}

/** systemd names a service's control group after its unit. */
function ownUnit(): string | undefined {
  if (process.env["INVOCATION_ID"] === undefined) return undefined;
  try {
    return unitIn(readFileSync("/proc/self/cgroup", "utf8"));
  } catch {
    return undefined;
  }
}

/** `cgroup` consists of `ID:CONTROLLERS:PATH` lines (proc(5)). */
export function unitIn(cgroup: string): string | undefined {
  return /\/([^/\n]+\.service)(?:\/[^\n]*)?$/m.exec(cgroup)?.[1];
}
