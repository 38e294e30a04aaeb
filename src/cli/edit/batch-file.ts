import { closeSync, fchmodSync, fstatSync, openSync, statSync, writeFileSync } from "node:fs";
import { maskDefinition } from "../../config/yaml/definition-secrets.ts";
import { errorText } from "../../core/error-text.ts";
import { plain } from "../../views/format/paint.ts";
import { textDiff } from "../../views/format/text-diff.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import {
  type CheckedSource,
  checkBytes,
  DEFAULT_DEFINITION,
  definitionToEdit,
  readDefinition,
} from "../common/definition-source.ts";
import type { ApplyOptions } from "../config/carry-out.ts";
import { checkConfig, checkSource, showDiagnostics } from "../config/config-check.ts";
import { applySource } from "../config/config-command.ts";
import { DefinitionDraft, loadBatch } from "./definition-draft.ts";

/* A batch, as in pcs: `cluster cib FILE`, edits with `-f FILE`, and `cluster cib-push FILE`. The file is a definition. */

export interface BatchOptions {
  readonly f?: string;
}

const HEADER = /^# A batch of changes to version (\d+)\.\r?\n/m;

function withHeader(text: string, version: number): string {
  return `# A batch of changes to version ${version}.\n${text.replace(/^\ufeff/, "").replace(HEADER, "")}`;
}

/** `paceline cluster cib [FILE]`. */
export async function saveBatch(context: CliContext, args: readonly string[]): Promise<ExitCode> {
  const file = fileAmong(args);
  const { text, version } = await definitionToEdit(context);
  const batch = withHeader(text, version);
  if (file !== undefined) writePrivate(file, batch);
  if (context.json)
    printJson(context, file === undefined ? { version, text: batch } : { version, file });
  else if (file === undefined) context.out(batch);
  return EXIT.ok;
}

export async function openBatch(context: CliContext, file: string): Promise<DefinitionDraft> {
  const source = await readDefinition(file);
  requireLoadable(context, source, "paceline cluster cib FILE writes a file for -f");
  return new DefinitionDraft(source.text, "batch");
}

/** Needs no daemon. Errors that a later command can resolve are shown, and do not prevent the edit. */
export async function editBatch(
  context: CliContext,
  file: string,
  options: ApplyOptions,
  edit: (draft: DefinitionDraft) => unknown,
): Promise<ExitCode> {
  if ((options.wait ?? options.base ?? options.comment) !== undefined)
    throw usageError(
      "-f changes only the file",
      "give --wait, --base and --comment to paceline cluster cib-push",
    );
  if (!statSync(file).isFile()) throw usageError(`${file} is not a regular file`);
  const draft = await openBatch(context, file);
  const before = draft.save();
  edit(draft);
  const source = checkBytes(Buffer.from(draft.save()), file);
  requireLoadable(context, source);
  const lines = textDiff(before, source.text, maskDefinition);
  const valid = source.definition !== undefined;
  if (options.dryRun !== true) writeFileSync(file, source.text);
  if (context.json) printJson(context, { file, valid, lines });
  else if (options.dryRun === true) for (const line of lines) context.out(`${line}\n`);
  if (!valid && !context.json) {
    showDiagnostics(context, source);
    context.err(`note: correct this before paceline cluster cib-push ${plain(file)}\n`);
  }
  return EXIT.ok;
}

/** `paceline cluster cib-push FILE`. Unlike pcs, it never overwrites a change that was made in the meantime. */
export async function pushBatch(
  context: CliContext,
  args: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  const file = fileAmong(args);
  if (file === undefined) throw usageError("the file is missing");
  const { text } = await readDefinition(file);
  const base = options.base ?? Number(HEADER.exec(text)?.[1]);
  if (Number.isNaN(base))
    throw usageError(
      `${file} was not written by paceline cluster cib`,
      "use paceline config apply for a definition, or paceline import cib for XML",
    );
  const { version, text: editedText } = await definitionToEdit(context);
  if (version !== base) {
    const hint = `begin again with paceline cluster cib, or overwrite the other changes with --base ${version}`;
    throw new CliError(
      "CONFLICT",
      `${file} is based on version ${base}, but version ${version} is in force`,
      hint,
    );
  }
  const source = checkBytes(
    Buffer.from(text.replace(HEADER, "")),
    `(${file} without its first line)`,
  );
  return await applySource(
    context,
    source,
    { comment: "cluster cib-push", ...options, base },
    {
      editedText,
      commit: async (_client, send) => {
        const report = await send({});
        await rebase(file, text, report.version).catch((error: unknown) =>
          context.err(`note: ${plain(file)} cannot be pushed again: ${plain(errorText(error))}\n`),
        );
        return report;
      },
    },
  );
}

/** `paceline cluster verify`. */
export async function verifyDefinition(
  context: CliContext,
  { f }: BatchOptions,
): Promise<ExitCode> {
  if (f !== undefined) return await checkConfig(context, f, {});
  const { text, version } = await definitionToEdit(context);
  return await checkSource(
    context,
    checkBytes(Buffer.from(text), `(version ${version})`),
    DEFAULT_DEFINITION,
    {},
  );
}

/** Guides continue to edit a file after they have pushed it. */
async function rebase(file: string, pushed: string, version: number): Promise<void> {
  if (statSync(file).isFile() && (await readDefinition(file)).text === pushed)
    writeFileSync(file, withHeader(pushed, version));
}

/** The version check makes `diff-against` unnecessary. */
function fileAmong(args: readonly string[]): string | undefined {
  const files = args.filter((arg) => !/^(diff-against=|scope=configuration$)/.test(arg));
  if (files.length > 1 || files[0]?.startsWith("scope="))
    throw usageError("expected one file, which holds the whole definition");
  return files[0];
}

function requireLoadable(context: CliContext, source: CheckedSource, hint?: string): void {
  if (source.definition !== undefined) return;
  const hasTypo = source.diagnostics.some(
    ({ severity, code }) => severity === "error" && /^(UNKNOWN|BAD|DANGLING)_/.test(code),
  );
  if (!hasTypo && loadBatch(source.text) !== undefined) return;
  if (!context.json) showDiagnostics(context, source);
  const error = new CliError(
    "INVALID_DEFINITION",
    `${source.file} has errors: nothing was changed`,
    hint,
  );
  throw Object.assign(error, context.json ? { details: source.diagnostics } : {});
}

/** A definition may contain passwords. */
function writePrivate(file: string, text: string): void {
  const descriptor = openSync(file, "w", 0o600);
  try {
    if (fstatSync(descriptor).isFile()) fchmodSync(descriptor, 0o600);
    writeFileSync(descriptor, text);
  } finally {
    closeSync(descriptor);
  }
}
