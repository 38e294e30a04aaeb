import { readFileSync } from "node:fs";

/** A file below /proc/PID; empty if the process has ended. */
export function readProc(pid: number | "self", name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return "";
  }
}

/** Fields 3, 6 and 22 of proc_pid_stat(5). They follow the name, which may contain spaces. */
export function processStat(pid: number): { state: string; session: number; startTime: number } {
  const stat = readProc(pid, "stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return { state: fields[0] ?? "", session: Number(fields[3]), startTime: Number(fields[19]) };
}

/** The children of a process's main thread. */
export function childrenOf(pid: number): number[] {
  return readProc(pid, `task/${pid}/children`).split(" ").filter(Boolean).map(Number);
}
