import { CliError } from "./cli-error.ts";

const SIGNALS = ["SIGINT", "SIGTERM"] as const;

/**
 * Lets a command undo its work when it is interrupted. Until `end` is called, a signal rejects the
 * current wait instead of terminating the process.
 */
export class Interruption {
  #interrupt: (reason: CliError) => void = () => undefined;
  readonly #interrupted = new Promise<never>((_, reject) => {
    this.#interrupt = reject;
  });
  readonly #listener = (): void => this.#interrupt(new CliError("INTERRUPTED", "interrupted"));

  constructor() {
    // Avoids an unhandled rejection if the signal arrives while no wait is in progress.
    this.#interrupted.catch(() => undefined);
    for (const signal of SIGNALS) process.on(signal, this.#listener);
  }

  /**
   * Awaits `wait`, but rejects as soon as a signal has arrived. Do not use it for requests that
   * change state.
   */
  async during<Result>(wait: Promise<Result>): Promise<Result> {
    return await Promise.race([this.#interrupted, wait]);
  }

  end(): void {
    for (const signal of SIGNALS) process.off(signal, this.#listener);
  }
}
