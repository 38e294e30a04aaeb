import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { SINGLE_THREADED_GC } from "../../src/io/runtime/thread-priority.ts";
import { spawnBound } from "../../src/tools/lab/at-end.ts";

const SLEEP_MS = 10;

/** Less is everyday. */
const PAUSE_MS = 20;

/** It takes the highest real-time priority only once it is loaded: its start would be a pause itself. */
const WITNESS = `
  require("node:child_process").execFileSync("chrt", ["--fifo", "--pid", "99", String(process.pid)]);
  for (const never = new Int32Array(new SharedArrayBuffer(4)); ; ) {
    const from = performance.now();
    Atomics.wait(never, 0, 0, ${SLEEP_MS});
    const ms = performance.now() - from - ${SLEEP_MS};
    if (ms >= ${PAUSE_MS}) require("node:fs").writeSync(1, Math.round(ms) + "\\n");
  }`;

/**
 * Watches for times in which a processor runs nothing at all. Stolen time does not show them all: a virtual processor
 * also stands still while its hypervisor fetches a page. The result ends the watch, and tells the pauses in
 * milliseconds, the longest first.
 */
export function watchProcessors(): () => number[] {
  const pauses: number[] = [];
  const witnesses = allowedProcessors().map((processor) => {
    const args = [
      "--cpu-list",
      String(processor),
      process.execPath,
      SINGLE_THREADED_GC,
      "-e",
      WITNESS,
    ];
    const witness = spawnBound("taskset", args, { stdio: ["ignore", "pipe", "inherit"] });
    if (witness.stdout !== null)
      createInterface(witness.stdout).on("line", (line) => pauses.push(Number(line)));
    return witness;
  });
  return () => {
    for (const witness of witnesses) witness.kill("SIGKILL");
    return pauses.sort((a, b) => b - a);
  };
}

/** The list reads like `0-3,8` (proc_pid_status(5)). */
function allowedProcessors(): number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync("/proc/self/status", "latin1"));
  return (list?.[1] ?? "0").split(",").flatMap((range) => {
    const [first = 0, last = first] = range.split("-").map(Number);
    return Array.from({ length: last - first + 1 }, (_, i) => first + i);
  });
}
