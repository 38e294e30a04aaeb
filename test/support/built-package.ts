import { execFileSync } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../../src/tools/build/checkout.ts";
import type { Format } from "../../src/tools/package/package-formats.ts";

/** Packages a build below `directory`, and returns the path of the result. A quick one is barely compressed. */
export function builtPackage(
  format: Format,
  directory: string,
  { checkout = ROOT, isQuick = true } = {},
): string {
  const program = join(checkout, "dist/tools/package/main.js");
  const output = mkdtempSync(join(directory, "package-"));
  const args = [program, "--format", format, "--output", output, ...(isQuick ? ["--quick"] : [])];
  return execFileSync(process.execPath, args, { encoding: "utf8" }).trim();
}
