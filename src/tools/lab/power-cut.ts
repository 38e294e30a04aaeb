import { pidsIn } from "./lab-commands.ts";
import { tryKill } from "./process-tree.ts";

/*
 * No process outlives a power cut. One that is started between the listing of a node's processes and their end would,
 * and a service among them would keep its lock. So all are first made to stand still, until a listing brings no news.
 * That also keeps a guardian from seeing its daemon end, and from having somebody speak for it.
 */

/** Ends every process in a namespace at once. */
export function endAllIn(namespace: string): void {
  let stopped: number[] = [];
  for (let pids = pidsIn(namespace); pids.join() !== stopped.join(); pids = pidsIn(namespace)) {
    for (const pid of pids) tryKill(pid, "SIGSTOP");
    stopped = pids;
  }
  for (const pid of stopped) tryKill(pid, "SIGKILL");
}

/** The same as one shell command, for a management controller. It always succeeds. */
export function endAllInCommand(namespace: string): string {
  const isNews = `pids=$(ip netns pids ${namespace}); [ "$pids" != "$stopped" ]`;
  const stop = `stopped=; while ${isNews}; do kill -STOP $pids; stopped=$pids; done`;
  return `{ ${stop}; kill -KILL $stopped; true; } 2>/dev/null`;
}
