import { closeSync } from "node:fs";
import { createInterface } from "node:readline/promises";
import { isatty } from "node:tty";
import type { CommandPurpose } from "./common/cli-context.ts";
import { CliError } from "./common/cli-error.ts";
import { EXIT } from "./common/cli-exit-codes.ts";

/**
 * Keeps a closed pipe, a full disk or a hang-up from ending a change halfway or altering its exit code.
 * A command that only prints fails if its output is lost, unless the reader closed the pipe (`| head`).
 */
export class StandardStreams {
  readonly #broken = new Set<NodeJS.WriteStream>();
  readonly #terminals = [0, 1, 2].filter((fd) => isatty(fd));
  #purpose: CommandPurpose = "print";
  #isOutputLost = false;

  constructor() {
    for (const stream of [process.stdout, process.stderr]) {
      stream.on("error", (error) => this.#failed(stream, error));
    }
    process.on("exit", (code) => {
      if (code === EXIT.ok && this.#isOutputLost && this.#purpose !== "change")
        process.exitCode = EXIT.failed;
      // Node.js aborts if it cannot restore the settings of a terminal that has hung up.
      for (const fd of this.#terminals) if (!isatty(fd)) closeSync(fd);
    });
  }

  begin(purpose: CommandPurpose): void {
    this.#purpose = purpose;
    if (purpose === "change") process.on("SIGHUP", () => undefined);
  }

  write(stream: NodeJS.WriteStream, text: string): void {
    if (this.#broken.has(stream)) return;
    try {
      stream.write(text);
    } catch (error) {
      this.#failed(stream, error as NodeJS.ErrnoException);
    }
  }

  /** Rejects if the input ends, so that a hang-up never counts as an answer. */
  async ask(question: string): Promise<string> {
    const unanswered = new CliError("INTERRUPTED", "the question was not answered");
    if (!isatty(0)) throw unanswered;
    const prompt = createInterface({ input: process.stdin, output: process.stderr });
    try {
      return await new Promise<string>((resolve, reject) => {
        // An answer that arrives together with the end of the input is delivered first.
        const giveUp = (): void => void setImmediate(() => reject(unanswered));
        prompt.on("close", giveUp).on("error", giveUp);
        prompt.question(question).then(resolve, giveUp);
      });
    } finally {
      prompt.close();
    }
  }

  #failed(stream: NodeJS.WriteStream, error: NodeJS.ErrnoException): void {
    if (this.#broken.has(stream)) return;
    this.#broken.add(stream);
    if (stream !== process.stdout) return;
    this.#isOutputLost = error.code !== "EPIPE";
    if (this.#isOutputLost)
      this.write(process.stderr, `cannot write the output: ${error.message}\n`);
    if (this.#purpose === "watch") process.exit(EXIT.ok);
  }
}
