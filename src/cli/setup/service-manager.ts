import { execFile } from "node:child_process";
import { existsSync } from "node:fs";

/** Matches the unit's TimeoutStopSec=, since a stop first moves all resources away. */
const STOP_MAX_MS = 30 * 60_000;

/** Whether this machine runs under systemd (sd_booted(3)). */
export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

/** Resolves with whether it succeeded. */
export function systemctl(...args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => {
    execFile("systemctl", args, { timeout: STOP_MAX_MS }, (error) => resolve(error === null));
  });
}
