import { writeFileSync } from "node:fs";
import { getPriority, setPriority } from "node:os";
import { readProc } from "./proc-files.ts";
import { type Program, runBlocking } from "./start-process.ts";

/**
 * Keeps agents and scripts from inheriting the daemon's real-time scheduling, negative nice value
 * and OOM protection. A service that they start would otherwise keep these permanently.
 */
export class PriorityReset {
  readonly #inheritsRealTime: boolean;
  readonly #isNiced: boolean;
  readonly #isProtected: boolean;

  constructor() {
    this.#inheritsRealTime = inheritsRealTime();
    this.#isNiced = getPriority() < 0;
    this.#isProtected = oomAdjustment() < 0;
  }

  /** Wraps a command, if necessary, so that it runs with the normal scheduling policy. */
  program(file: string, args: readonly string[]): Program {
    if (!this.#inheritsRealTime) return [file, ...args];
    return ["/usr/bin/chrt", "--other", "0", file, ...args];
  }

  /** Gives a process the daemon's nice value again. */
  raise(pid: number): void {
    try {
      if (this.#isNiced) setPriority(pid, getPriority());
    } catch {
      // The process has exited.
    }
  }

  /** Resets the nice value and OOM adjustment of a process. */
  reset(pid: number): void {
    try {
      if (this.#isNiced) setPriority(pid, 0);
      if (this.#isProtected) writeFileSync(`/proc/${pid}/oom_score_adj`, "0");
    } catch {
      // The process has exited.
    }
  }
}

/** Field 41 of /proc/PID/stat is the policy (proc(5)); 1 and 2 are the real-time ones. */
const POLICY_FIELD = 41;

/**
 * Whether a child would have a real-time policy. This starts one, because /proc does not show the
 * reset-on-fork flag (CPUSchedulingResetOnFork=).
 */
function inheritsRealTime(): boolean {
  if (!isRealTime(readProc("self", "stat"))) return false;
  try {
    return isRealTime(runBlocking(["/bin/cat", "/proc/self/stat"]).toString());
  } catch {
    return false;
  }
}

function isRealTime(stat: string): boolean {
  // The second field is the program's name in brackets and may hold spaces.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const policy = fields[POLICY_FIELD - 3];
  return policy === "1" || policy === "2";
}

function oomAdjustment(): number {
  return Number(readProc("self", "oom_score_adj").trim() || "0");
}
