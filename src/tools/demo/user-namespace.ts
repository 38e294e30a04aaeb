import { spawn, spawnSync } from "node:child_process";
import { constants } from "node:os";
import { LAB_PROBE } from "../lab/lab-commands.ts";

const MARK = "PACELINE_DEMO_USER_NAMESPACE";

/**
 * Runs this program again in a user namespace, where it can create network namespaces without root.
 * Resolves with its exit code, or with undefined if a lab would not work there.
 */
export async function reexecInUserNamespace(): Promise<number | undefined> {
  if (process.env[MARK] !== undefined) return undefined;
  const unshare = ["--user", "--map-root-user", "--mount", "--net"];
  const prepare = 'mount -t tmpfs tmpfs /run && mkdir -p /run/netns && exec "$@"';
  const inside = [...unshare, "sh", "-c", prepare, "sh"];
  if (spawnSync("unshare", [...inside, "sh", "-c", LAB_PROBE]).status !== 0) return undefined;
  const child = spawn("unshare", [...inside, process.execPath, ...process.argv.slice(1)], {
    stdio: "inherit",
    env: { ...process.env, [MARK]: "1" },
  });
  // Forward signals, so that the child cleans up before this process exits.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => child.kill(signal));
  }
  return await new Promise((done, fail) => {
    child.once("error", fail);
    child.once("exit", (code, signal) =>
      done(code ?? 128 + constants.signals[signal ?? "SIGKILL"]),
    );
  });
}
