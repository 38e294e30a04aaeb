import { readFile } from "node:fs/promises";
import { cpus, freemem, loadavg, totalmem } from "node:os";
import { errorText } from "../../core/error-text.ts";
import type { Millis } from "../../core/units.ts";
import { type CapacityCheck, shortage } from "../../model/definition/capacity-check.ts";
import { runProgram } from "../process/run-program.ts";
import type { Program } from "../process/start-process.ts";
import { mountComplaint } from "./mount-tables.ts";

/** Resolves with the reason why the check fails, or with undefined if it passes. Never rejects. */
export async function capacityComplaint(
  check: CapacityCheck,
  timeoutMs: Millis,
): Promise<string | undefined> {
  switch (check.kind) {
    case "disk": {
      const complaint = await diskComplaint(check, timeoutMs).catch(errorText);
      return complaint && `${check.path}: ${complaint}`;
    }
    case "memory":
      // This is MemAvailable, which includes reclaimable caches.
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

/** Uses processes, because a call on a dead file system would block the threads that write the daemon's state. */
async function diskComplaint(
  { path, free: wanted, isMountPoint = false }: Extract<CapacityCheck, { kind: "disk" }>,
  timeoutMs: Millis,
): Promise<string | undefined> {
  const deadline = performance.now() + timeoutMs;
  const output = await outputOf(["stat", "-f", "-c", "%S %b %f %a %c %d", path], deadline);
  const complaint = mountComplaint(await outputOf(["realpath", path], deadline), isMountPoint, {
    mounts: await readFile("/proc/self/mounts", "utf8"),
    fstab: await readFile("/etc/fstab", "utf8").catch(() => ""),
  });
  if (complaint !== undefined) return complaint;
  const [size = 0, blocks = 0, free = 0, available = 0, inodes = 0, freeInodes] = output
    .split(" ")
    .map(Number);
  if (inodes > 0 && freeInodes === 0) return "no free inodes";
  // As in df(1), blocks that are reserved for root do not count.
  return shortage(wanted, available * size, (blocks - free + available) * size);
}

/** Returns the line that a program prints, or rejects with the reason for its failure. */
async function outputOf(program: Program, deadline: number): Promise<string> {
  let output = "";
  const collect = (chunk: Buffer): void => {
    output += chunk.toString();
  };
  const { code, startError } = await runProgram(program, {
    stdout: collect,
    stderr: collect,
    timeoutMs: Math.max(1, Math.ceil(deadline - performance.now())),
  });
  if (code === 0) return output.replace(/\n$/, "");
  const reason = startError?.message ?? output.trim().split(": ").at(-1);
  throw new Error(reason || "the file system does not respond");
}
