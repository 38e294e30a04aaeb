import { readdirSync, readFileSync, readlinkSync } from "node:fs";

/** The sorted ids of all processes. */
export function allPids(): number[] {
  return readdirSync("/proc")
    .map(Number)
    .filter(Number.isInteger)
    .sort((a, b) => a - b);
}

/**
 * A process and its descendants, parents first. A daemon's runner shells are included: they are not
 * its children, but read its commands from a named pipe.
 */
export function treeOf(root: number): number[] {
  const pids = allPids();
  const parents = pids.map((pid) => [pid, parentOf(pid)] as const);
  const runners = pids.map((pid) => [pid, pipeOf(pid, "0")] as const).filter(([, pipe]) => pipe);
  const found = [root];
  for (const each of found) {
    const pipes = runners.length === 0 ? [] : openFiles(each).map((file) => pipeOf(each, file));
    const commands = new Set(pipes.filter(Boolean));
    const own = runners.filter(([pid, pipe]) => commands.has(pipe) && !found.includes(pid));
    for (const [pid] of own) found.push(pid);
    for (const [pid, parent] of parents) {
      if (parent === each && !found.includes(pid)) found.push(pid);
    }
  }
  return found;
}

/** The path of a file descriptor, if it is the command pipe of a runner shell. */
function pipeOf(pid: number, file: string): string | undefined {
  try {
    const path = readlinkSync(`/proc/${pid}/fd/${file}`);
    return /\/agent-runs\/\d+\.in$/.test(path) ? path : undefined;
  } catch {
    return undefined;
  }
}

function openFiles(pid: number): string[] {
  try {
    return readdirSync(`/proc/${pid}/fd`);
  } catch {
    return [];
  }
}

/** Kills a process and its descendants. */
export function killTree(root: number | undefined): void {
  if (root === undefined) return;
  for (const pid of treeOf(root)) tryKill(pid);
}

/** Kills a process that may have ended by itself. */
export function tryKill(pid: number, signal: NodeJS.Signals = "SIGKILL"): void {
  try {
    process.kill(pid, signal);
  } catch {
    // It has ended by itself.
  }
}

/** The name of a process's program; empty where there is no such process. */
export function nameOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    return "";
  }
}

export function parentOf(pid: number): number | undefined {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    // The preceding name may itself contain spaces and parentheses.
    return Number(stat.slice(stat.lastIndexOf(")") + 2).split(" ")[1]);
  } catch {
    return undefined;
  }
}
