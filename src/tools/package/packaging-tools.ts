import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../build/checkout.ts";

/** A failure that the user can fix. It is printed without a stack trace. */
export class PackagingError extends Error {}

/** Runs a program and returns its output. */
export function runTool(program: string, args: readonly string[]): string {
  const { error, status, stdout, stderr } = spawnSync(program, args, { encoding: "utf8" });
  if (error !== undefined) throw new PackagingError(`cannot run ${program}: ${error.message}`);
  if (status !== 0) throw new PackagingError(stderr.trim() || `${program} failed`);
  return stdout.trim();
}

/** Reads a file of the `scripts` folder. */
export function packageScript(name: string): string {
  return readFileSync(join(ROOT, "src/tools/package/scripts", name), "utf8");
}
