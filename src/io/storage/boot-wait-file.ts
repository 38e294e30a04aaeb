import { RunFiles } from "./run-files.ts";

const FILE = "boot-wait";

/**
 * Records whether a daemon has caught up with the cluster since the machine booted. A boot shows as an
 * empty run directory or as another boot id.
 */
export class BootWaitFile {
  readonly #files: RunFiles;
  readonly #over: string;

  constructor(runDir: string, boot: string, warn: (message: string) => void) {
    this.#files = new RunFiles(runDir, warn);
    this.#over = `over ${boot}\n`;
  }

  /** Returns whether the wait applies to this daemon. Call it before the new guardian starts. */
  begin(): boolean {
    const text = this.#files.read(FILE);
    // Releases before 0.4 leave only their guardian's files, and never waited.
    const isOver = text === "" ? this.#files.read("guardian.token") !== "" : text === this.#over;
    this.#files.write(FILE, isOver ? this.#over : "waiting\n");
    return !isOver;
  }

  end(): void {
    this.#files.write(FILE, this.#over);
  }
}
