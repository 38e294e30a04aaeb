import { readFileSync } from "node:fs";

/**
 * Processor time that the host has withheld from this virtual machine since its boot, over all processors:
 * the eighth number of the first line, in hundredths of a second (proc_stat(5)).
 */
export function stolenMs(): number {
  return 10 * Number(readFileSync("/proc/stat", "latin1").split(/\s+/)[8]);
}

/** Begins to count. The result tells the seconds stolen so far, for a table. */
export function countStolen(): () => string {
  const before = stolenMs();
  return () => ((stolenMs() - before) / 1000).toFixed(1);
}
