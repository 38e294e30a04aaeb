#!/usr/bin/env -S node --single-threaded-gc --max-semi-space-size=2 --v8-pool-size=1
/**
 * The entry point of `pacelined`, which checks the version of Node.js before it loads anything else. It has no
 * import statement, so Node.js 10 and later can parse it as either a script or a module.
 */
{
  // The flags above:
  // - COLLECT_ALONE (thread-priority.ts).
  // - A small young generation, without which the plan of a large cluster takes 20 MB more and no less time.
  // - One helper thread for V8. To wake one of several, glibc may first wait until those woken before have had
  //   a processor (__condvar_quiesce_and_switch_g1 in nptl/pthread_cond_common.c). That would hold up a takeover.
  const { node } = process.versions;
  const [major = 0, minor = 0] = node.split(".").map(Number);
  if (major > 20 || (major === 20 && minor >= 12)) {
    // In this order, so that V8 takes the bytecode of the modules of Node.js that the daemon imports.
    void import("../io/runtime/v8-flags.ts")
      .then(({ forgetHeapSize }) => forgetHeapSize())
      .then(() => import("./start-daemon.ts"));
  } else {
    const found = `this is ${node} (${process.execPath})`;
    process.stderr.write(`pacelined needs Node.js 20.12 or later, ${found}\n`);
    process.exit(100);
  }
}
