import { existsSync } from "node:fs";
import { runTool } from "../../io/process/run-tool.ts";

/** Matches the unit's TimeoutStopSec=, since a stop first moves all resources away. */
const STOP_MAX_MS = 30 * 60_000;

/** Whether this machine runs under systemd (sd_booted(3)). */
export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

/** Resolves with whether it succeeded. */
export async function systemctl(...args: readonly string[]): Promise<boolean> {
  return (await runTool(["systemctl", ...args], { cwd: "/", timeoutMs: STOP_MAX_MS })).ok;
}
