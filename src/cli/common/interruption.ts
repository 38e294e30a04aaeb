import { CliError } from "./cli-error.ts";

const SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * For work that has to be undone when somebody ends it early. Until `end` a signal does not end the
 * process, but what is waited for.
 */
export class Interruption {
  #interrupt: (reason: CliError) => void = () => undefined;
  readonly #interrupted = new Promise<never>((_, reject) => {
    this.#interrupt = reject;
  });
  readonly #listener = (): void => this.#interrupt(new CliError("INTERRUPTED", "interrupted"));

  constructor() {
    // Nothing may be waited for when the signal comes.
    this.#interrupted.catch(() => undefined);
    for (const signal of SIGNALS) process.on(signal, this.#listener);
  }

  /** The result of a wait; rejects at once after a signal. Changes are not waited for in this way. */
  async during<Result>(wait: Promise<Result>): Promise<Result> {
    return await Promise.race([this.#interrupted, wait]);
  }

  end(): void {
    for (const signal of SIGNALS) process.off(signal, this.#listener);
  }
}
