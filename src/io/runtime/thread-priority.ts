import { readlinkSync } from "node:fs";
import { constants, setPriority } from "node:os";
import { errorText } from "../../core/error-text.ts";
import { type Note, note } from "../../core/note.ts";
import { runBlocking } from "../process/start-process.ts";

/** The messaging thread goes before others if we are allowed to say so, and real time is refused. */
const NICE = -15;

/** Then the thread begins without real time. */
const CHRT_TIMEOUT_MS = 10_000;

/**
 * The lowest real-time priority: enough to go before every ordinary task, which a nice value alone
 * does not where the kernel groups tasks by session. Only the messaging thread keeps real time, it needs a
 * hundredth of a processor, and only in a process that was started with COLLECT_ALONE. `priority-lender.ts` puts it
 * one higher, above a takeover.
 */
const REAL_TIME_PRIORITY = "1";

/**
 * The flag of Node by which a thread collects its garbage alone. Without it helpers of ordinary
 * priority do a part, and the thread asks without a pause whether they are done (V8's sweeping of C++
 * objects). At real-time priority it keeps them from the processor: seen on two busy processors,
 * three such threads went round for minutes, and every ordinary process stood still. V8 does not
 * bear a change of it in a process that runs.
 */
export const COLLECT_ALONE = "--single-threaded-gc";

export function goFirst(): void {
  try {
    // On Linux a priority belongs to a thread, and 0 means the calling one: only messaging is raised.
    setPriority(0, NICE);
  } catch {
    // Without the right to do so we are as prompt as others; the detector allows for that.
  }
}

/** For a helper that has microseconds of work while a client waits: the highest priority short of real time. */
export function putFirst(pid: number): void {
  try {
    setPriority(pid, constants.priority.PRIORITY_HIGHEST);
  } catch {
    // Without the right to do so it is as prompt as the daemon.
  }
}

/** Asks the kernel for real-time scheduling of the calling thread, and waits for it; says why if it is refused. */
export function goRealTime(collectsAlone: boolean): Note | undefined {
  const reason = collectsAlone ? askKernel() : `node was started without ${COLLECT_ALONE}`;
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

/** Node itself has no call for it. Returns why it failed. */
function askKernel(): string | undefined {
  try {
    const args = ["--rr", "--pid", REAL_TIME_PRIORITY, ownThreadId()];
    runBlocking(["chrt", ...args], { timeout: CHRT_TIMEOUT_MS });
    return undefined;
  } catch (error) {
    return errorText(error);
  }
}
