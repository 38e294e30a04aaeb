import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll } from "vitest";

/** Matches the directory in the paths that an import prints. */
export const INPUT_DIRECTORY = /\/[^\s"]*paceline-import-\w+\//g;

/** A temporary directory for the calling test file. `file` writes into it and returns the path. */
export function inputFiles() {
  const directory = mkdtempSync(join(tmpdir(), "paceline-import-"));
  afterAll(() => rmSync(directory, { recursive: true, force: true }));
  const file = (name: string, text: string | Uint8Array): string => {
    const path = join(directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  };
  return { directory, file };
}
