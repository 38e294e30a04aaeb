import { readlinkSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { errorText } from "../../core/error-text.ts";
import { type Note, note } from "../../core/note.ts";
import { runBlocking } from "../process/start-process.ts";

/** The messaging thread's nice value, which applies if real-time priority is refused. */
const NICE = -15;

/** After this timeout the thread starts without real-time priority. */
const CHRT_TIMEOUT_MS = 10_000;

/**
 * The lowest real-time priority. Unlike a nice value, it also preempts tasks of other sessions and control groups.
 * The priority lender raises the messaging thread by one more, above a takeover.
 */
const REAL_TIME_PRIORITY = "1";

/**
 * Real-time priority requires this flag, which can only be given at start. Without it, a thread busy-waits for V8's
 * garbage collection helpers. A real-time thread then starves them and every other ordinary process, for minutes.
 */
export const SINGLE_THREADED_GC = "--single-threaded-gc";

export function raiseThreadPriority(): void {
  try {
    // On Linux a priority belongs to a thread, and 0 means the calling one: only messaging is raised.
    setPriority(0, NICE);
  } catch {
    // Without the privilege, heartbeats may be late; the detector allows for that.
  }
}

/** Gives the highest priority below real time to a helper whose brief work clients wait for. */
export function raiseHelperPriority(pid: number): void {
  try {
    setPriority(pid, constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Without the privilege, the helper keeps the daemon's priority.
  }
}

/** Requests real-time scheduling for the calling thread. Blocks, and returns a log entry if it is refused. */
export function requestRealTime(hasSingleThreadedGc: boolean): Note | undefined {
  const reason = hasSingleThreadedGc
    ? askKernel()
    : `node was started without ${SINGLE_THREADED_GC}`;
  if (reason === undefined) return undefined;
  const message =
    "the messaging thread has no real-time priority: on a busy machine short intervals may cause false alarms";
  return note("info", "no-real-time", message, { reason });
}

/** The kernel's id of the calling thread. */
export function ownThreadId(): string {
  // Reads "PID/task/TID".
  return readlinkSync("/proc/thread-self").split("/").at(-1) ?? "";
}

/** Runs chrt, because Node.js has no sched_setscheduler. Returns the error text on failure. */
function askKernel(): string | undefined {
  try {
    const args = ["--rr", "--pid", REAL_TIME_PRIORITY, ownThreadId()];
    runBlocking(["chrt", ...args], { timeout: CHRT_TIMEOUT_MS });
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}
