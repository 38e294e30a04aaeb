import type { Millis } from "../../src/core/units.ts";
import { readProc } from "../../src/io/process/proc-files.ts";
import { atEnd } from "../../src/tools/lab/at-end.ts";
import { allPids, parentOf, tryKill } from "../../src/tools/lab/process-tree.ts";

const CLEANUP_MS: Millis = 30_000;

/**
 * Vitest's global setup. An interrupted Vitest exits at once, and its watchdog then kills the
 * workers while they remove their labs. This lets the workers finish first.
 */
export function setup(): () => void {
  return atEnd(() => {
    for (const pid of workers()) tryKill(pid, "SIGTERM");
    const deadline = Date.now() + CLEANUP_MS;
    while (workers().length > 0 && Date.now() < deadline)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  });
}

function workers(): number[] {
  return allPids().filter(
    (pid) =>
      parentOf(pid) === process.pid && readProc(pid, "cmdline").includes("/workers/forks.js"),
  );
}
