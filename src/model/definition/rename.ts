import type { Diagnostic } from "./diagnostic.ts";

/** A resource or a balanced service that continues under another name. */
export interface Rename {
  readonly kind: "resource" | "service";
  readonly from: string;
  readonly to: string;
}

/** The new names of one kind, by their old names. */
export function newNames(renames: readonly Rename[], kind: Rename["kind"]): Map<string, string> {
  return new Map(renames.filter((each) => each.kind === kind).map(({ from, to }) => [from, to]));
}

/** Only the DC finds these warnings, and they always concern the present edit. */
export function isRenameWarning({ code }: Diagnostic): boolean {
  return code === "UNCLEAR_RENAME" || code === "RENAME_CHANGES_PATTERN";
}
