import type { PlannedDrill } from "../../model/definition/drill-result.ts";
import { packageFile } from "../package-files.ts";
import { startHelper } from "./start-process.ts";

const PROGRAM = packageFile("dist/cli/main.js");

/**
 * Starts a scheduled `paceline drill`. The process outlives the daemon, so it can always move
 * resources back and report its result.
 */
export function beginDrill(
  runDir: string,
  { name, target, probes }: PlannedDrill,
  onEnd: (result: string) => void,
): void {
  const child = startHelper(
    [
      process.execPath,
      ...[PROGRAM, "--run-dir", runDir, "drill", "--yes", "--as", name],
      ...probes.flatMap((probe) => ["--probe", probe]),
      ...["--", target],
    ],
    { pipes: [], cwd: ".", unref: true, env: { PATH: process.env["PATH"], USER: "schedule" } },
  );
  child.on("error", (error) => onEnd(`could not be started: ${error.message}`));
  child.on("exit", (code, signal) => onEnd(`ended with ${signal ?? code}`));
}
