import { mapOf } from "../../config/edit/plain-edits.ts";
import { renameInText } from "../../config/rename/rename-text.ts";
import { engineOf, PART_SUFFIXES } from "../../config/resources/database-engines.ts";
import { RESOURCE_ID } from "../../config/resources/resource-entry.ts";
import { writtenResource } from "../../interop/pcs/interpreter/written-resources.ts";
import type { Rename } from "../../model/definition/rename.ts";
import { resourceTraits } from "../../model/succession/resource-traits.ts";
import type { CliContext } from "../common/cli-context.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import type { ExitCode } from "../common/cli-exit-codes.ts";
import type { ApplyOptions } from "../config/carry-out.ts";
import { editDefinition } from "./apply-draft.ts";
import type { DefinitionDraft } from "./definition-draft.ts";

/** `paceline resource rename OLD NEW`. It edits only the text: the DC recognizes the rename, as for any edit. */
export async function renameCommand(
  context: CliContext,
  [from = "", to = ""]: readonly string[],
  options: ApplyOptions,
): Promise<ExitCode> {
  return await editDefinition(context, options, `resource rename ${from} ${to}`, (draft) => {
    renameEntry(draft, from, to);
    return { mayRenameAddresses: true };
  });
}

/** Renames a resource, or else a service, together with the resources that are generated from it. */
export function renameEntry(draft: DefinitionDraft, from: string, to: string): void {
  const { original, values } = draft;
  const written = mapOf(values["resources"]);
  const resources = resourceTraits(original.policy);
  const service = resources.has(from)
    ? undefined
    : original.services?.find(({ name }) => name === from);
  const isDatabase =
    service === undefined && engineOf(Object.keys(writtenResource(draft, from))) !== undefined;
  if (!RESOURCE_ID.test(to)) {
    throw usageError(
      `${JSON.stringify(to)} is not a valid name`,
      "use letters, digits, hyphens, underscores and dots, at most 128",
    );
  }
  const generated = (isDatabase ? PART_SUFFIXES : service ? ["-ip"] : [])
    .filter((suffix) => resources.has(from + suffix) && written[from + suffix] === undefined)
    .map((suffix): Rename => ({ kind: "resource", from: from + suffix, to: to + suffix }));
  const renames: Rename[] = [{ kind: service ? "service" : "resource", from, to }, ...generated];
  for (const { kind, to: name } of renames) {
    const sections = kind === "service" ? ["services"] : ["templates", "tags"];
    const isTaken =
      sections.some((section) => mapOf(values[section])[name] !== undefined) ||
      (kind === "resource" &&
        (resources.has(name) || original.nodes.some((node) => node.name === name)));
    if (isTaken)
      throw new CliError(
        "ALREADY_EXISTS",
        `the name ${name} is already in use`,
        "choose another name",
      );
  }
  draft.replace(renameInText(original, renames));
}
