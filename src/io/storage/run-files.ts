import { close, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { replaceFile } from "./atomic-file.ts";

/** Small files in the run directory. A missing directory or a full disk is not fatal. */
export class RunFiles {
  readonly #runDir: string;
  readonly #warn: (message: string) => void;
  readonly #mode: number;

  /** `mode` applies to directories that are created. */
  constructor(runDir: string, warn: (message: string) => void, mode = 0o777) {
    this.#runDir = runDir;
    this.#warn = warn;
    this.#mode = mode;
  }

  path(name: string): string {
    return `${this.#runDir}/${name}`;
  }

  /** Returns an empty string if the file cannot be read. */
  read(name: string): string {
    try {
      return readFileSync(this.path(name), "utf8");
    } catch {
      return "";
    }
  }

  /** Replaces the file atomically. */
  write(name: string, text: string): void {
    const path = this.path(name);
    const former = holdOpen(path);
    try {
      mkdirSync(dirname(path), { recursive: true, mode: this.#mode });
      replaceFile(path, text);
    } catch (error) {
      const because = errorText(error);
      this.#warn(`${path} can't be written: ${because}`);
    }
    if (former !== undefined) close(former, () => {});
  }
}

/**
 * A replaced file's space is freed at its last close (unlink(2)), which can block on a disk mounted
 * with `discard` (ext4(5)). Holding the file open lets that happen outside the main loop.
 */
function holdOpen(path: string): number | undefined {
  try {
    return existsSync(path) ? openSync(path, "r") : undefined;
  } catch {
    return undefined;
  }
}
