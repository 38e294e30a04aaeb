import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { errorText } from "../../core/error-text.ts";
import type { SavedState } from "../../model/cluster/saved-state.ts";
import { replaceFile } from "./atomic-file.ts";

/** Writes a saved state for the operator to read and edit. Returns the problem, if any. */
export function writeSavedState(
  directory: string,
  { definition, overrides, tickets }: SavedState,
): string | undefined {
  const files = {
    "cluster.yaml": definition,
    "overrides.json": `${JSON.stringify({ overrides, tickets }, undefined, 2)}\n`,
  };
  try {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    for (const [name, text] of Object.entries(files)) {
      const path = join(directory, name);
      if (!existsSync(path)) replaceFile(path, text, { mode: 0o600, lasting: true });
    }
    return undefined;
  } catch (error) {
    return `cannot write ${directory}: ${errorText(error)}; the next start of the daemon tries again`;
  }
}
