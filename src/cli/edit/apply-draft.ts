import { withPlaceholders } from "../../config/yaml/definition-secrets.ts";
import { type CliContext, withClient } from "../common/cli-context.ts";
import { CliError, shownError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { checkBytes, definitionToEdit } from "../common/definition-source.ts";
import type { ApplyOptions, ApplySteps } from "../config/carry-out.ts";
import { applySource } from "../config/config-command.ts";
import { type BatchOptions, openBatch } from "./batch-file.ts";
import { DefinitionDraft } from "./definition-draft.ts";

/** Long enough for a slow database to stop or start. */
export const STOP_WAIT_MS = 600_000;

/** The definition in force or the file of `-f`, for commands that only read it. */
export async function openDraft(
  context: CliContext,
  { f }: BatchOptions,
): Promise<DefinitionDraft> {
  if (f !== undefined) return await openBatch(context, f);
  const shown = await withClient(context, (client) => client.request({ method: "config-show" }));
  return new DefinitionDraft(shown.readOnly ? withPlaceholders(shown.text) : shown.text);
}

/**
 * Edits the definition in force and applies the result, unless the definition has changed in the meantime.
 * `comment` goes into the history, so it must not contain values, which may be secrets.
 */
export async function editDefinition(
  context: CliContext,
  options: ApplyOptions,
  comment: string,
  edit:
    | ((draft: DefinitionDraft) => ApplySteps | Promise<ApplySteps>)
    | ((draft: DefinitionDraft) => void),
): Promise<ExitCode> {
  const { text, version: base } = await definitionToEdit(context);
  const draft = new DefinitionDraft(text);
  if (options.base !== undefined && options.base !== base) {
    throw new CliError(
      "CONFLICT",
      `version ${base} is in force, not ${options.base}`,
      CONFLICT_HINT,
    );
  }
  const steps = { ...((await edit(draft)) ?? {}), editedText: text };
  const source = checkBytes(Buffer.from(draft.save()), "(edited definition)");
  try {
    return await applySource(context, source, { comment, ...options, base }, steps);
  } catch (error) {
    const { code, message } = shownError(error);
    throw code === "CONFLICT" ? new CliError(code, message, CONFLICT_HINT) : error;
  }
}

const CONFLICT_HINT = "see the other change with paceline config history, then repeat the command";
