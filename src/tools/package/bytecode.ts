import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { precompileDaemon } from "../build/daemon-bundle.ts";
import type { Architecture } from "./runtime.ts";
import { type PackagedFile, writeTree } from "./staged-tree.ts";

/**
 * The files of a package, with the daemon's bytecode as the Node.js among them makes it. That of another
 * architecture cannot run here: its package gets none.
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
