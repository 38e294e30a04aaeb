import type { Millis } from "../../core/units.ts";
import { helperWatch } from "../process/helper-watch.ts";
import { type HelperProcess, type Program, startHelper } from "../process/start-process.ts";

/** The minimum time between replacements. The first one is immediate. */
const REPLACE_EVERY_MS: Millis = 500;

export interface SupervisedScriptOptions {
  /** For the log and the status. */
  readonly name: string;
  readonly command: () => Program;
  /** Called for every new process, which knows nothing of the lines sent before. */
  readonly onStart?: () => void;
  readonly onLost?: (reason: string) => void;
}

/** A script that reads lines from the daemon and may outlive it. It is replaced if it dies or is stopped. */
export class SupervisedScript {
  readonly #options: SupervisedScriptOptions;
  #child: HelperProcess | undefined;
  #isReleased = false;
  #replacedAt = Number.NEGATIVE_INFINITY;

  constructor(options: SupervisedScriptOptions) {
    this.#options = options;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  start(): void {
    if (this.#isReleased) return;
    const program = this.#options.command();
    try {
      this.#child = startHelper(program, { pipes: ["stdin"], unref: true });
    } catch (error) {
      this.#lost(String(error));
      return;
    }
    const child = this.#child;
    helperWatch.watch(this.#options.name, child);
    child.on("error", ({ code, message }: NodeJS.ErrnoException) => {
      // Retrying does not help if the interpreter is missing.
      if (code === "ENOENT") this.#options.onLost?.(message);
      else this.#lost(message);
    });
    child.on("exit", (code, signal) => this.#lost(`it ended with ${signal ?? code}`));
    if (child.pid !== undefined) this.#options.onStart?.();
  }

  send(lines: readonly string[]): void {
    const stdin = this.#child?.stdin;
    if (stdin?.writable) stdin.write(lines.map((line) => `${line}\n`).join(""));
  }

  /** Ends the script without letting it act. Unlike a line, a signal also ends one that is stopped. */
  release(): void {
    this.#isReleased = true;
    helperWatch.release(this.#options.name);
    if (this.pid !== undefined) this.#child?.kill("SIGKILL");
  }

  #lost(reason: string): void {
    this.#child = undefined;
    if (this.#isReleased) return;
    this.#options.onLost?.(reason);
    const waitMs = Math.max(0, this.#replacedAt + REPLACE_EVERY_MS - performance.now());
    this.#replacedAt = performance.now() + waitMs;
    setTimeout(() => this.start(), waitMs).unref();
  }
}
