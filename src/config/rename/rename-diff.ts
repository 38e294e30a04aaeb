import type { Definition } from "../../model/definition/definition.ts";
import type { Rename } from "../../model/definition/rename.ts";
import { resourceTraits } from "../../model/succession/resource-traits.ts";
import { diffDefinitions } from "../diff/diff-definitions.ts";
import { loadDefinition } from "../load-definition.ts";
import { findRenames } from "./find-renames.ts";
import { renameInText } from "./rename-text.ts";

/** Like `diffDefinitions`, but a rename is one line, and other changes appear under the new names. */
export function diffWithRenames(
  old: Definition | undefined,
  next: Definition,
  renames: readonly Rename[] = old === undefined ? [] : findRenames(old, next),
): string[] {
  if (old === undefined || renames.length === 0) return diffDefinitions(old, next);
  const traits = resourceTraits(old.policy);
  const lines = renames.map(({ kind, from, to }) => {
    const restarts = kind === "resource" && traits.get(from)?.kind === "primitive";
    return `${kind} ${from} is renamed to ${to}${restarts ? ", which restarts it if it is running" : ""}`;
  });
  const renamed = loadDefinition(renameInText(old, renames) ?? "", { inForce: true }).definition;
  return [...lines, ...diffDefinitions(renamed ?? old, next)];
}
