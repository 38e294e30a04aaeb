import { didYouMean } from "../../core/suggestion.ts";
import { KINDS } from "../../interop/pcs/interpreter/constraint-words.ts";
import type { GroupPlace } from "../../interop/pcs/interpreter/container-edits.ts";
import { partsOf } from "../../interop/pcs/interpreter/pcs-arguments.ts";
import { type FoundCommand, findCommand } from "../../interop/pcs/interpreter/pcs-interpreter.ts";
import { plain } from "../../views/format/paint.ts";
import { fullAgentName } from "../agent/full-agent-name.ts";
import type { CliContext } from "../common/cli-context.ts";
import { usageError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import { waitMs } from "../common/program-options.ts";
import type { ApplyOptions } from "../config/carry-out.ts";
import { editDefinition, STOP_WAIT_MS } from "./apply-draft.ts";
import { type BatchOptions, editBatch } from "./batch-file.ts";
import type { DefinitionDraft } from "./definition-draft.ts";
import { keepingOverrides, switchSteps } from "./edit-overrides.ts";
import { afterStopping } from "./resource-deletion.ts";

export interface EditOptions extends ApplyOptions, BatchOptions, GroupPlace {
  readonly disabled?: boolean;
}

/** Runs a command of pcs on the definition in force, or on the file of `-f`. */
export async function runEdit(
  context: CliContext,
  args: readonly string[],
  options: EditOptions,
): Promise<ExitCode> {
  refuseRepeats(args);
  const edit = (draft: DefinitionDraft) =>
    interpret(draft, args, options, (text) => context.err(`note: ${plain(text)}\n`));
  if (options.f !== undefined) return await editBatch(context, options.f, options, edit);
  return await editDefinition(context, options, commentFor(args), (draft) => {
    const before = structuredClone(draft.values);
    const { name, words: ids } = edit(draft);
    if (name === "resource remove")
      return { stops: ids, commit: afterStopping(context, ids, waitMs(options) ?? STOP_WAIT_MS) };
    if (name === "resource enable" || name === "resource disable")
      return switchSteps(context, draft.values, ids, name === "resource enable");
    return keepingOverrides(context, before, draft.values);
  });
}

export function interpret(
  draft: DefinitionDraft,
  args: readonly string[],
  { group, before, after, disabled }: EditOptions,
  note: (text: string) => void,
): FoundCommand {
  const given = Object.entries({ group, before, after, disabled }).filter(
    ([, value]) => value !== undefined,
  );
  const options = new Map(given.map(([name, value]) => [name, String(value)]));
  const { values, original } = draft;
  const target = { values, original, save: () => draft.save(), note, agentName: fullAgentName };
  const command = findCommand(target, { words: args, options, offset: 0 });
  // The command line parser has checked the names of all commands but `constraint add KIND`.
  if (command === undefined)
    throw usageError(`${args[2]} is not a kind of constraint`, didYouMean(args[2]!, KINDS));
  command.run();
  return command;
}

/** The history must not contain values, which may be secrets. */
function commentFor(args: readonly string[]): string {
  if (/^(create|update|meta)$/.test(args[1]!)) return args.slice(0, 3).join(" ");
  const hasBareValue = args[0] === "node" && args[3] === "set";
  const end = args.includes("rule") ? args.indexOf("rule") + 1 : undefined;
  return args
    .slice(0, hasBareValue ? 5 : end)
    .map((arg) => arg.split("=")[0])
    .join(" ");
}

/** Old releases of pcs take the last of two values, so only an import accepts that. */
function refuseRepeats(args: readonly string[]): void {
  for (const [, pairs] of partsOf(args, /^[^=]*$/)) {
    const names = [...new Set(pairs)].map((pair) => pair.split("=")[0]);
    const twice = names.find((name, i) => names.indexOf(name) < i);
    if (twice !== undefined) throw usageError(`${twice} is given twice`);
  }
}
