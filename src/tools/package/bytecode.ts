import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { precompileDaemon } from "../build/daemon-bundle.ts";
import type { Architecture } from "./runtime.ts";
import { type PackagedFile, writeTree } from "./staged-tree.ts";

/**
 * Regenerates the daemon's bytecode with the packaged Node.js. A package for another architecture
 * gets none, since its Node.js cannot run here.
 */
export function withOwnBytecode(
  files: readonly PackagedFile[],
  architecture: Architecture,
): PackagedFile[] {
  const others = files.filter((file) => !isBytecode(file));
  if (architecture !== process.arch) return others;
  const work = mkdtempSync(join(tmpdir(), "paceline-bytecode-"));
  try {
    writeTree(work, others);
    const main = others.find(({ path }) => path.endsWith("/dist/daemon/main.js"))?.path ?? "";
    const home = join(work, main, "../../..");
    precompileDaemon(join(home, "bin/node"), home);
    return files.map((file) =>
      isBytecode(file) ? { ...file, content: readFileSync(join(work, file.path)) } : file,
    );
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}

function isBytecode({ path }: PackagedFile): boolean {
  return path.endsWith(".cjs.code");
}
