import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shellWord } from "../../core/shell-word.ts";
import { readProc } from "./proc-files.ts";

/*
 * Agents and scripts run in the control group that the unit names in PACELINE_RESOURCE_CGROUP, so that a
 * database does not use up the daemon's MemoryMin=. If that group is missing, they stay in the daemon's.
 */

/** The mount points of systemd's hierarchy in its unified, hybrid and legacy layouts. */
const HIERARCHIES = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/systemd"];

function processLists(cgroup = process.env["PACELINE_RESOURCE_CGROUP"]): string[] {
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

/** A process may fork while it is being moved. */
const VACATE_ROUNDS = 5;

/**
 * Moves all other processes out of the daemon's unit before an orderly exit. The guardian and other helpers
 * outlive the daemon on purpose, but systemd would log five lines about each as a left-over process.
 */
export function vacateServiceCgroup(): void {
  const own = /^\d+:(?:name=systemd)?:(.*\/paceline\.service)$/m.exec(
    readProc("self", "cgroup"),
  )?.[1];
  const [list] = processLists(own ?? "");
  if (list === undefined) return;
  for (let round = 0; round < VACATE_ROUNDS; round++) {
    const pids = readFileSync(list, "utf8").split("\n").map(Number);
    const others = pids.filter((pid) => pid > 0 && pid !== process.pid);
    if (others.length === 0) return;
    for (const pid of others) moveToResourceCgroup(pid);
  }
}

/** Commands by which a shell moves itself, without blocking the daemon. */
export function joinResourceCgroup(): string {
  return processLists()
    .map((list) => `echo $$ 2>/dev/null >${shellWord(list)}; `)
    .join("");
}
