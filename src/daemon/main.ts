#!/usr/bin/env -S node --single-threaded-gc --max-semi-space-size=2 --v8-pool-size=1 --single-threaded --no-opt
/**
 * The entry point of `pacelined`. It has no import statement, so that Node.js 10 and later can load it and report
 * that they are too old.
 *
 * The first line holds all of the daemon's V8 flags; units and launchers copy them from there. Linux before 5.1
 * reads only 127 characters of it (execve(2)).
 * - `--single-threaded-gc`, `--single-threaded`: each thread collects garbage and compiles by itself, so that the
 *   real-time messaging thread never waits for a helper thread of ordinary priority.
 * - `--no-opt`: turns off TurboFan, which can pause a thread for longer than a short heartbeat interval. V8
 *   still optimizes with Maglev, which compiles much faster.
 * - `--v8-pool-size=1`: those helper threads are unused.
 * - `--max-semi-space-size=2`: saves 20 MB when planning a large cluster, at no cost in time.
 */
{
  const { node } = process.versions;
  if (Number.parseInt(node, 10) >= 26) {
    void import("./start-daemon.ts");
  } else {
    const found = `this is ${node} (${process.execPath})`;
    process.stderr.write(`pacelined needs Node.js 26 or later, ${found}\n`);
    process.exit(100);
  }
}
