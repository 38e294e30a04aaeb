import { existsSync, readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { runTool } from "../process/run-tool.ts";

/** systemd may be slow to answer: it reloads all units just before the restart in an upgrade. */
const ANSWER_MAX_MS = 5000;
const PAUSE_MS = 200;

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
  return (
    unit !== undefined &&
    (await systemctl("show", "-pActiveState", unit)).trim() === "ActiveState=activating"
  );
}

/**
 * Runs a query, and repeats it while it fails, as it does during `systemctl daemon-reexec`. Resolves with the
 * standard output, which is empty if systemd did not answer in time.
 */
export async function systemctl(...args: readonly string[]): Promise<string> {
  const deadline = performance.now() + ANSWER_MAX_MS;
  for (
    let timeoutMs = ANSWER_MAX_MS;
    timeoutMs > 0;
    timeoutMs = Math.floor(deadline - performance.now())
  ) {
    const { ok, isMissing, stdout } = await runTool(["systemctl", ...args], {
      timeoutMs,
      fastPath: true,
    });
    if (ok || isMissing) return stdout;
    await setTimeout(PAUSE_MS);
  }
  return "";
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
  if (process.env["INVOCATION_ID"] === undefined || !existsSync("/run/systemd/system"))
    return undefined;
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
