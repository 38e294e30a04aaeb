import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";
import type { Format } from "../../src/tools/package/package-formats.ts";

/** Packages the current build, and returns the path of the result. */
export function builtPackage(format: Format, directory: string): string {
  const program = join(ROOT, "dist/tools/package/main.js");
  const args = [program, "--format", format, "--quick", "--output", directory];
  return execFileSync(process.execPath, args, { encoding: "utf8" }).trim();
}
