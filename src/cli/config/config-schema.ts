import { readFileSync } from "node:fs";
import { definitionSchema } from "../../config/schema/definition-schema.ts";
import { packageFile } from "../../io/package-files.ts";
import type { CliContext } from "../common/cli-context.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";

/** `paceline config schema`. */
export function printSchema(context: CliContext): ExitCode {
  const reference = readFileSync(packageFile("etc/reference.yaml"), "utf8");
  context.out(`${JSON.stringify(definitionSchema(reference), undefined, 2)}\n`);
  return EXIT.ok;
}
