import { pidsIn } from "./lab-commands.ts";
import { tryKill } from "./process-tree.ts";

/*
 * A process that starts between listing and killing would survive a simulated power cut, and might keep
 * a lock. All processes are therefore stopped first, until a listing shows no new ones. This also keeps
 * the guardian from noticing the daemon's death and sending stand-in heartbeats. A fork that
 * is under way can still complete after SIGSTOP, so a last listing follows the kill.
 */

/** Ends every process in a namespace at once. */
export function endAllIn(namespace: string): void {
  let stopped: number[] = [];
  for (let pids = pidsIn(namespace); pids.join() !== stopped.join(); pids = pidsIn(namespace)) {
    for (const pid of pids) tryKill(pid, "SIGSTOP");
    stopped = pids;
  }
  for (const pid of stopped) tryKill(pid, "SIGKILL");
  for (const pid of pidsIn(namespace)) tryKill(pid, "SIGKILL");
}

/** The same as one shell command, for a management controller. It always succeeds. */
export function endAllInCommand(namespace: string): string {
  const isNews = `pids=$(ip netns pids ${namespace}); [ "$pids" != "$stopped" ]`;
  const stop = `stopped=; while ${isNews}; do kill -STOP $pids; stopped=$pids; done`;
  return `{ ${stop}; kill -KILL $stopped; kill -KILL $(ip netns pids ${namespace}); true; } 2>/dev/null`;
}
