import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

/** Whether this machine has what a loan of priority takes. */
export function hasRealTime(): boolean {
  return spawnSync("chrt", ["--rr", "5", "perl", "-e", "1"]).status === 0;
}

/** Field 40 of proc(5); 0: not real-time. */
export function realTimePriorityIn(stat: string): number {
  return Number(stat.split(") ")[1]?.split(" ")[37]);
}

export function realTimePriorityOf(thread: number | string | undefined): number {
  return realTimePriorityIn(readFileSync(`/proc/${thread}/stat`, "utf8"));
}
