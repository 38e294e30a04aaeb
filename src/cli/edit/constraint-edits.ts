import { isSame } from "../../config/edit/patch-definition.ts";
import { flowText, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { columns } from "../../views/format/columns.ts";
import { plain } from "../../views/format/paint.ts";
import { type CliContext, printJson } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import { EXIT, type ExitCode } from "../common/cli-exit-codes.ts";
import type { ApplyOptions } from "../config/config-command.ts";
import { editDefinition, openDraft } from "./apply-draft.ts";
import { KINDS, readConstraintWords } from "./constraint-words.ts";
import {
  type DefinitionDraft,
  ensureMap,
  listOf,
  mapOf,
  removeConstraints,
  setPairs,
} from "./definition-draft.ts";
import { removeFromConstraints } from "./resource-deletion.ts";

/** `paceline constraint add KIND …`. */
export async function addConstraints(
  context: CliContext,
  [name = "", ...args]: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  const kind = KINDS.find((each) => each === name);
  if (kind === undefined)
    throw usageError(`${name} is not a kind of constraint`, didYouMean(name, KINDS));
  const entries = readConstraintWords(kind, args);
  return await editDefinition(context, options, `constraint add ${kind}`, (draft) => {
    for (const entry of entries) {
      const isNamed = args.some((arg) => arg.replace(/^(constraint-)?id=/, "") === entry["id"]);
      addEntry(draft, kind, entry, isNamed);
      draft.save();
    }
  });
}

/** The scores of equal constraints add up, so a constraint that is stated again only gets the new score. */
function addEntry(
  { values, original }: DefinitionDraft,
  kind: string,
  entry: PlainMap,
  isNamed: boolean,
): void {
  const section = ensureMap(values, "constraints");
  const items = listOf(section[kind]);
  const ignored = { score: "", ...(!isNamed && { id: "" }) };
  const same = items
    .map(mapOf)
    .find((old) => isSame({ ...old, ...ignored }, { ...entry, ...ignored }));
  const { id, score } = entry;
  if (same !== undefined && same["score"] === score) return;
  const isTaken = () =>
    entry["id"] !== same?.["id"] &&
    original.policy.constraints.some((each) => each.id === entry["id"]);
  for (let n = 1; !isNamed && isTaken(); n++) entry["id"] = `${id}-${n}`;
  if (same === undefined) section[kind] = [...items, entry];
  else {
    // The ids that pcs generates end with the score.
    if (id !== undefined && String(same["id"]).endsWith(`-${same["score"]}`))
      same["id"] = entry["id"]!;
    setPairs({ same }, "same", { score: score ?? "" });
  }
}

/** `paceline constraint remove [KIND] ID…`, or as in pcs `colocation RESOURCE RESOURCE` and `order RESOURCE…`. */
export async function removeCommand(
  context: CliContext,
  args: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  const kind = KINDS.find((each) => args.length > 1 && each === args[0]);
  const names = args.slice(kind === undefined ? 0 : 1);
  return await editDefinition(context, options, `constraint remove ${args.join(" ")}`, (draft) => {
    const written = writtenConstraints(draft, kind);
    const ids = written.map(({ id }) => id);
    const unknown = names.find((name) => !ids.includes(name));
    const before = draft.save();
    if (unknown === undefined) {
      for (const { kind, entry } of written.filter(({ id }) => names.includes(id))) {
        removeConstraints(draft.values, kind, (each) => each === entry);
      }
    } else if (!names.some((name) => ids.includes(name))) removeByResources(draft, kind, names);
    if (draft.save() !== before) return;
    const hint = didYouMean(unknown ?? "", ids, "paceline constraint list shows the ids");
    throw new CliError(
      "UNKNOWN_CONSTRAINT",
      `no constraint matches ${kind ? args.join(" ") : unknown}`,
      hint,
    );
  });
}

function removeByResources(
  draft: DefinitionDraft,
  kind: string | undefined,
  args: readonly string[],
): void {
  const names = args.filter((arg) => arg !== "with" && arg !== "then");
  const nameOf = (value: Plain | undefined) =>
    typeof value === "string" ? value.split(":")[0]! : "";
  const isNamed = (value: Plain | undefined) => names.includes(nameOf(value));
  if (kind === "order" && !args.includes("then")) removeFromConstraints(draft, kind, isNamed);
  else if (kind !== undefined && names.length === 2) {
    const keys = ["resource", "with", "first", "then", "node", "ticket"];
    removeConstraints(draft.values, kind, (each) =>
      names.every((name) => keys.some((key) => nameOf(each[key]) === name)),
    );
  }
}

/** `paceline constraint list`. */
export async function listConstraints(context: CliContext, only?: string): Promise<ExitCode> {
  const [draft] = await openDraft(context);
  const written = writtenConstraints(draft, only);
  const rows = written.map(({ id, kind, entry: { id: _id, ...rest } }) =>
    [id, kind, flowText(rest)].map(plain),
  );
  if (context.json) printJson(context, written);
  else context.out(`${columns(rows).join("\n") || "there are no constraints"}\n`);
  return EXIT.ok;
}

/** The loader assigns the missing ids. It keeps the written order, and appends the constraints that it generates. */
function writtenConstraints({ values, original }: DefinitionDraft, only: string | undefined) {
  return (only === undefined ? KINDS : [only]).flatMap((kind) => {
    const loaded = original.policy.constraints.filter((each) => each.kind === kind);
    const entries = listOf(mapOf(values["constraints"])[kind]).map(mapOf);
    return entries.map((entry, index) => ({ id: loaded[index]!.id, kind, entry }));
  });
}
