import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runProgram } from "../../io/process/run-program.ts";
import { readBounded } from "../../io/storage/bounded-file.ts";
import { type CliContext, confirm } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import { type CheckedSource, checkBytes, definitionToEdit } from "../common/definition-source.ts";
import type { ApplyOptions } from "./carry-out.ts";
import { countDiagnostics, showDiagnostics } from "./config-check.ts";
import { applySource } from "./config-command.ts";

/**
 * `paceline config edit`: opens the active definition in an editor until it is valid or the user
 * cancels. The result is applied only if the definition has not changed in the meantime.
 */
export async function editConfig(context: CliContext, options: ApplyOptions): Promise<ExitCode> {
  const editor = context.env["VISUAL"] || context.env["EDITOR"] || "vi";
  if (context.json) throw usageError("config edit is interactive; in scripts, use config apply");
  const inForce = await definitionToEdit(context);
  const directory = await mkdtemp(join(tmpdir(), "paceline-edit-"));
  let keep = false;
  try {
    const file = join(directory, "cluster.yaml");
    await writeFile(file, inForce.text, { mode: 0o600 });
    const source = await editUntilValid(context, editor, file);
    if (source.text === inForce.text) {
      context.out("nothing was changed\n");
      return EXIT.ok;
    }
    keep = true;
    const code = await applySource(context, source, { ...options, base: inForce.version });
    keep = code !== EXIT.ok || options.dryRun === true;
    return code;
  } catch (error) {
    keep = true;
    throw error;
  } finally {
    if (keep) context.err(`your changes are saved in ${directory}/cluster.yaml\n`);
    else await rm(directory, { recursive: true, force: true });
  }
}

async function editUntilValid(
  context: CliContext,
  editor: string,
  file: string,
): Promise<CheckedSource> {
  for (;;) {
    await runEditor(editor, file);
    const source = checkBytes(readBounded(file), file);
    if (countDiagnostics(source).errors === 0) return source;
    showDiagnostics(context, source);
    if (!(await confirm(context, "Edit again?", false))) {
      throw new CliError("INVALID_DEFINITION", "the definition has errors: nothing was changed");
    }
  }
}

/**
 * Uses the shell because EDITOR may contain options (`code --wait`). The file name is passed as an
 * argument.
 */
async function runEditor(editor: string, file: string): Promise<void> {
  const { code, startError } = await runProgram(["/bin/sh", "-c", `${editor} "$1"`, "sh", file], {
    stdin: "inherit",
    stdout: "inherit",
    stderr: "inherit",
  });
  if (startError !== undefined) throw startError;
  if (code !== 0)
    throw new CliError("EDITOR_FAILED", `the editor (${editor}) exited with status ${code}`);
}
