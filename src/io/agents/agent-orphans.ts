import { readdirSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "../../core/units.ts";
import { processStat, readProc } from "../process/proc-files.ts";
import { killGroup } from "../process/process-group.ts";

/** Set for every agent: the program it was started as. */
export const AGENT_FILE_VARIABLE = "PACELINE_AGENT_FILE";

/** Set by runner shells: `PID:START-TIME` of the agent's process. */
export const AGENT_PROCESS_VARIABLE = "PACELINE_AGENT_PROCESS";

/** An agent run that a previous daemon started and that is still in progress. */
export interface OrphanedRun {
  readonly pid: number;
  /** The program and its arguments. */
  readonly command: string;
}

export interface SettledOrphan extends OrphanedRun {
  readonly killed: boolean;
}

/** Long enough for a monitor to finish. A probe finds the state after a longer operation is killed. */
const WAIT_MS = 5000;
const POLL_MS = 20;

/**
 * Waits for the agent runs of a previous daemon, and kills the process groups of those that do not
 * finish. Call this before the first probe; otherwise two starts could overlap, or a probe could
 * see a half-started resource.
 */
export async function settleOrphans(
  runDir: string,
  waitMs: Millis = WAIT_MS,
): Promise<SettledOrphan[]> {
  const orphans = findOrphans(runDir);
  const deadline = performance.now() + waitMs;
  let left = orphans;
  while (left.length > 0 && performance.now() < deadline) {
    await sleep(POLL_MS);
    left = left.filter(({ pid }) => agentCommandOf(pid, runDir) !== undefined);
  }
  for (const { pid } of left) killGroup(pid);
  return orphans.map((each) => ({ ...each, killed: left.includes(each) }));
}

/** Finds the running agents that were started by a daemon with this run directory. */
export function findOrphans(runDir: string): OrphanedRun[] {
  const found: OrphanedRun[] = [];
  for (const name of readdirSync("/proc")) {
    const pid = Number(name);
    if (!Number.isInteger(pid) || pid === process.pid) continue;
    const command = agentCommandOf(pid, runDir);
    if (command !== undefined) found.push({ pid, command });
  }
  return found;
}

/**
 * The command line, if the process is an agent of ours and not a service that has inherited its
 * variables. A runner shell names the process exactly. Without that, an agent is a session leader that
 * runs the agent's file. agents/lib/guardian-stops applies the same rules.
 */
function agentCommandOf(pid: number, runDir: string): string | undefined {
  const environ = readProc(pid, "environ").split("\0");
  if (!environ.includes(`PACELINE_RUN_DIR=${runDir}`)) return undefined;
  const [mark, file] = [AGENT_PROCESS_VARIABLE, AGENT_FILE_VARIABLE].map((name) =>
    environ.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1),
  );
  const { state, session, startTime } = processStat(pid);
  const args = readProc(pid, "cmdline").split("\0").filter(Boolean);
  const isAgent = mark === undefined ? args.includes(file ?? "") : mark === `${pid}:${startTime}`;
  return isAgent && session === pid && state !== "Z" ? args.join(" ") : undefined;
}
