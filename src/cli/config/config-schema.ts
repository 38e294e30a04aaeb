import { readFileSync } from "node:fs";
import { definitionSchema } from "../../config/schema/definition-schema.ts";
import { PACKAGE_ROOT } from "../../io/package-root.ts";
import type { CliContext } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** `paceline config schema`. */
export function printSchema(context: CliContext): ExitCode {
  const reference = readFileSync(new URL("etc/reference.yaml", PACKAGE_ROOT), "utf8");
  context.out(`${JSON.stringify(definitionSchema(reference), undefined, 2)}\n`);
  return EXIT.ok;
}
