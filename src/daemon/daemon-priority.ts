import { readdirSync } from "node:fs";
import { getPriority, setPriority } from "node:os";

/** As in the systemd unit, for a daemon that is started by hand. Agents get ordinary priority. */
const NICE = -10;

/**
 * Raises the daemon's priority, if permitted, so that it reacts promptly to the loss of a node. This includes all
 * threads: one that starves on a busy host could hold a lock that the messaging thread needs.
 */
export function raisePriority(): void {
  try {
    if (getPriority() <= NICE) return;
    // On Linux a priority belongs to a thread.
    for (const thread of readdirSync("/proc/self/task")) setPriority(Number(thread), NICE);
  } catch {
    // Without the privilege, the daemon runs at normal priority.
  }
}
