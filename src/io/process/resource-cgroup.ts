import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";

/*
 * Agents and scripts run in the control group that the unit names in PACELINE_RESOURCE_CGROUP, so that a
 * database does not use up the daemon's MemoryMin=. If that group is missing, they stay in the daemon's.
 */

/** The mount points of systemd's hierarchy in its unified, hybrid and legacy layouts. */
const HIERARCHIES = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"];

function processLists(): string[] {
  const cgroup = process.env["PACELINE_RESOURCE_CGROUP"];
  if (!cgroup) return [];
  return HIERARCHIES.map((root) => join(root, cgroup, "cgroup.procs")).filter(existsSync);
}

/** Can block for an RCU grace period, which is tens of milliseconds. */
export function moveToResourceCgroup(pid: number): void {
  try {
    for (const list of processLists()) writeFileSync(list, String(pid));
  } catch {
    // The process has ended, or the hierarchy is read-only.
  }
}

/** Commands by which a shell moves itself, without blocking the daemon. */
export function joinResourceCgroup(): string {
  return processLists()
    .map((list) => `echo $$ 2>/dev/null >${shellWord(list)}; `)
    .join("");
}
