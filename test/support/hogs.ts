import { spawnBound } from "../../src/tools/lab/at-end.ts";

/**
 * Starts processes that do nothing but compute; returns how to end them. `areApart`: each has a session of its own, so
 * that a nice value does not count against it, as with other services (sched(7), "The autogroup feature").
 */
export function startHogs(count: number, areApart = false): () => void {
  const hogs = Array.from({ length: count }, () =>
    spawnBound(process.execPath, ["-e", "for (;;);"], { stdio: "ignore", detached: areApart }),
  );
  return () => {
    for (const hog of hogs) hog.kill("SIGKILL");
  };
}
