import {
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname } from "node:path";

interface Owner {
  readonly uid: number;
  readonly gid: number;
}

interface ReplaceOptions {
  readonly mode?: number;
  readonly owner?: Owner;
  readonly lasting?: boolean;
}

/**
 * Puts a file in place as a whole: readers find the old content or the new one, also where
 * the disk is full. Throws if it can't be written; what stood there is then as it was.
 * `lasting`: it outlives a loss of power from the moment on when this returns.
 */
export function replaceFile(
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, owner, lasting = false }: ReplaceOptions = {},
): void {
  const temporary = `${path}.new`;
  try {
    const file = openSync(temporary, "w", mode);
    try {
      // Before the content: a leftover temporary file keeps its old mode.
      if (owner !== undefined) giveTo(file, owner);
      fchmodSync(file, mode);
      // Unlike writeSync, which may write a part and say how much, it continues until all is written.
      writeFileSync(file, content);
      if (lasting) fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw error;
  }
  if (lasting) syncFolder(dirname(path));
}

/**
 * The same for a file that people have set up: it stays where a symbolic link leads, and keeps its owner and group.
 */
export function rewriteFile(path: string, content: string, mode: number): void {
  const before = statSync(path, { throwIfNoEntry: false });
  if (before === undefined) {
    replaceFile(path, content, { mode, lasting: true });
    return;
  }
  const { uid, gid } = before;
  const owner = { uid, gid };
  replaceFile(realpathSync(path), content, { mode, owner, lasting: true });
}

/** As `rmSync` with `force`, for when clients wait: a missing file costs no exception. */
export function removeFile(path: string): void {
  if (!existsSync(path)) return;
  try {
    unlinkSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** Only root may give files away. */
function giveTo(file: number, { uid, gid }: Owner): void {
  try {
    fchownSync(file, uid, gid);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EPERM") throw error;
  }
}

/** A new name in a directory outlives a loss of power only once that is written too. */
function syncFolder(path: string): void {
  const folder = openSync(path, "r");
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}
