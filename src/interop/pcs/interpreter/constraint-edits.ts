import { EditError } from "../../../config/edit/edit-error.ts";
import { isSame } from "../../../config/edit/patch-definition.ts";
import {
  ensureMap,
  listOf,
  mapOf,
  removeConstraints,
  setPairs,
} from "../../../config/edit/plain-edits.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../../config/write/flow-text.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import {
  type ConstraintKind,
  KINDS,
  type ReadConstraint,
  readConstraintWords,
} from "./constraint-words.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { refuse } from "./pcs-arguments.ts";
import { removeFromConstraints } from "./resource-removal.ts";
import { isDevice } from "./written-resources.ts";

/** `constraint KIND …`. */
export function addConstraints(kind: ConstraintKind): EditCommand {
  return (target, command) => {
    for (const read of readConstraintWords(kind, command)) {
      const { id, resource = "" } = read.entry;
      if (kind === "location" && isDevice(target.values, String(resource))) {
        target.note(
          `${resource} needs no location: any node other than its target calls a fence device`,
        );
        continue;
      }
      const isNamed = command.words.some((word) => word.replace(/^(constraint-)?id=/, "") === id);
      addEntry(target, kind, read, isNamed);
      target.save();
    }
  };
}

/** The scores of equal constraints add up, so a constraint that is stated again only gets the new score. */
function addEntry(
  target: EditTarget,
  kind: string,
  { entry, element }: ReadConstraint,
  isNamed: boolean,
): void {
  const { values, original } = target;
  const { id, score, resource, first, node, pattern } = entry;
  if (original === undefined) {
    if (element === undefined) refuse("expected a resource");
    // pcs keeps one constraint for a resource and a node, whatever its options are.
    if (node !== undefined)
      removeConstraints(
        values,
        kind,
        (old) => old["node"] === node && old["resource"] === resource && old["pattern"] === pattern,
      );
  }
  const section = ensureMap(values, "constraints");
  const items = listOf(section[kind]).map(mapOf);
  const ignored = { score: "", ...(!isNamed && { id: "" }) };
  // In a CIB, repeated rules and sets remain separate constraints.
  const same = (original || element?.children.length === 0 ? items : []).find(
    (old) =>
      old["resource"] === resource &&
      old["first"] === first &&
      old["node"] === node &&
      old["with"] === entry["with"] &&
      old["then"] === entry["then"] &&
      isSame({ ...old, ...ignored }, { ...entry, ...ignored }),
  );
  if (same !== undefined && same["score"] === score) return;
  const taken =
    original?.policy.constraints.map((each): Plain => each.id) ?? items.map((each) => each["id"]);
  const similar = new Set(
    taken.filter((each) => each !== same?.["id"] && String(each).startsWith(String(id))),
  );
  for (let n = 1; (!isNamed || !original) && similar.has(entry["id"]); n++)
    entry["id"] = `${id}-${n}`;
  target.onEntry?.(same ?? entry, element);
  if (same === undefined) section[kind] = [...items, entry];
  else {
    // The ids that pcs generates end with the score.
    if (id !== undefined && String(same["id"]).endsWith(`-${same["score"]}`))
      same["id"] = entry["id"]!;
    setPairs({ same }, "same", { score: score ?? "" });
  }
}

/** `constraint remove [KIND] ID…`, or `colocation RESOURCE RESOURCE` and `order RESOURCE…`. */
export const deleteConstraints: EditCommand = (target, { words }) => {
  const kind = KINDS.find((each) => words.length > 1 && each === words[0]);
  const names = words.slice(kind === undefined ? 0 : 1);
  const written = writtenConstraints(target, kind);
  const ids = written.map(({ id }) => id);
  const unknown = names.find((name) => !ids.includes(name));
  if (unknown === undefined) {
    for (const { kind, entry } of written.filter(({ id }) => names.includes(id)))
      removeConstraints(target.values, kind, (each) => each === entry);
    return;
  }
  if (kind !== undefined && !names.some((name) => ids.includes(name))) {
    const before = JSON.stringify(target.values["constraints"]);
    removeByResources(target, kind, names);
    if (JSON.stringify(target.values["constraints"]) !== before) return;
  }
  const hint =
    target.original && didYouMean(unknown, ids, "paceline constraint list shows the ids");
  throw new EditError(
    "UNKNOWN_CONSTRAINT",
    `no constraint matches ${kind ? words.join(" ") : unknown}`,
    hint,
  );
};

function removeByResources(target: EditTarget, kind: string, args: readonly string[]): void {
  const names = args.filter((arg) => arg !== "with" && arg !== "then");
  const nameOf = (value: Plain | undefined) =>
    typeof value === "string" ? value.split(":")[0]! : "";
  const isNamed = (value: Plain | undefined) => names.includes(nameOf(value));
  if (kind === "order" && !args.includes("then")) removeFromConstraints(target, kind, isNamed);
  else if (names.length === 2) {
    const keys = ["resource", "with", "first", "then", "node", "ticket"];
    removeConstraints(target.values, kind, (each) =>
      names.every((name) => keys.some((key) => nameOf(each[key]) === name)),
    );
  }
}

/** The loader assigns the missing ids. It keeps the written order, and appends the constraints that it generates. */
export function writtenConstraints(
  { values, original }: Pick<EditTarget, "values" | "original">,
  only?: string,
): { readonly id: string; readonly kind: string; readonly entry: PlainMap }[] {
  return (only === undefined ? KINDS : [only]).flatMap((kind) => {
    const loaded = original?.policy.constraints.filter((each) => each.kind === kind);
    const entries = listOf(mapOf(values["constraints"])[kind]).map(mapOf);
    return entries.map((entry, index) => ({
      id: loaded?.[index]?.id ?? String(entry["id"]),
      kind,
      entry,
    }));
  });
}

export function setMembers({ sets }: PlainMap): string[] {
  return listOf(sets).flatMap((set) => listOf(isPlainMap(set) ? set["members"] : set).map(String));
}
