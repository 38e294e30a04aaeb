import { close, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { replaceFile } from "./atomic-file.ts";

/** Small files in the run directory. One that is gone or full must not stop what needs them. */
export class RunFiles {
  readonly #runDir: string;
  readonly #warn: (message: string) => void;
  readonly #mode: number;

  /** `mode`: of directories that have to be made. */
  constructor(runDir: string, warn: (message: string) => void, mode = 0o777) {
    this.#runDir = runDir;
    this.#warn = warn;
    this.#mode = mode;
  }

  path(name: string): string {
    return `${this.#runDir}/${name}`;
  }

  /** Empty where there is none. */
  read(name: string): string {
    try {
      return readFileSync(this.path(name), "utf8");
    } catch {
      return "";
    }
  }

  /** Whole or not at all. */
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
 * A file that is replaced gives its space back when it is closed for the last time (unlink(2)). On a disk mounted with
 * `discard` that may wait for the device (ext4(5)), and it must not be the main loop that waits.
 */
function holdOpen(path: string): number | undefined {
  try {
    return existsSync(path) ? openSync(path, "r") : undefined;
  } catch {
    return undefined;
  }
}
