import { cpus, freemem, loadavg, totalmem } from "node:os";
import type { Millis } from "../../core/units.ts";
import {
  type CapacityCheck,
  type FreeSpace,
  shortage,
} from "../../model/definition/capacity-check.ts";
import { runProgram } from "../process/run-program.ts";

/** Resolves with the reason why the check fails, or with undefined if it passes. Never rejects. */
export async function capacityComplaint(
  check: CapacityCheck,
  timeoutMs: Millis,
): Promise<string | undefined> {
  switch (check.kind) {
    case "disk": {
      const complaint = await diskComplaint(check.path, check.free, timeoutMs);
      return complaint && `${check.path}: ${complaint}`;
    }
    case "memory":
      // Since libuv 1.45 (Node.js 20.3), this is MemAvailable, which includes reclaimable caches.
      return shortage(check.free, freemem(), totalmem());
    case "load":
      return loadComplaint(check.perCore, loadavg()[0]!, cpus().length);
  }
}

export function loadComplaint(limit: number, load: number, cores: number): string | undefined {
  const perCore = load / Math.max(1, cores);
  if (perCore <= limit) return undefined;
  return `the load is ${perCore.toFixed(2)} per processor, more than ${limit}`;
}

/** Uses a process, because statfs(2) on a dead file system would block the threads that write the daemon's state. */
async function diskComplaint(
  path: string,
  wanted: FreeSpace,
  timeoutMs: Millis,
): Promise<string | undefined> {
  let output = "";
  const collect = (chunk: Buffer): void => {
    output += chunk.toString();
  };
  const { code, startError } = await runProgram(["stat", "-f", "-c", "%S %b %f %a %c %d", path], {
    stdout: collect,
    stderr: collect,
    timeoutMs,
  });
  if (code !== 0) {
    const reason = startError?.message ?? output.trim().split(": ").at(-1);
    return reason || "the file system does not respond";
  }
  const [size = 0, blocks = 0, free = 0, available = 0, inodes = 0, freeInodes] = output
    .split(" ")
    .map(Number);
  if (inodes > 0 && freeInodes === 0) return "no free inodes";
  // As in df(1), blocks that are reserved for root do not count.
  return shortage(wanted, available * size, (blocks - free + available) * size);
}
