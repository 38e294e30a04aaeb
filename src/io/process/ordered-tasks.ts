import { errorText } from "../../core/error-text.ts";

/** More than that waiting for one receiver are no news but a log. */
const WAITING_MAX = 100;

interface Task {
  readonly run: () => Promise<void>;
  readonly onDropped: (() => void) | undefined;
}

/**
 * Tasks for several receivers: those for one run one at a time and in order, and nobody waits for them. One that
 * fails is reported, no more.
 */
export class OrderedTasks {
  readonly #warn: (message: string) => void;
  readonly #waiting = new Map<string, Task[]>();
  readonly #working = new Map<string, Promise<void>>();

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** `receiver`: as messages call it. */
  add(receiver: string, run: Task["run"], onDropped?: () => void): void {
    const waiting = this.#waiting.get(receiver) ?? [];
    this.#waiting.set(receiver, waiting);
    if (waiting.length >= WAITING_MAX) {
      this.#warn(`${receiver} is too slow: the oldest of ${WAITING_MAX} waiting is dropped`);
      waiting.shift()?.onDropped?.();
    }
    waiting.push({ run, onDropped });
    if (!this.#working.has(receiver)) this.#working.set(receiver, this.#work(receiver, waiting));
  }

  /** When nothing runs or waits any more. */
  async idle(): Promise<void> {
    while (this.#working.size > 0) await Promise.all(this.#working.values());
  }

  async #work(receiver: string, waiting: Task[]): Promise<void> {
    for (let task = waiting.shift(); task !== undefined; task = waiting.shift()) {
      try {
        await task.run();
      } catch (error) {
        this.#warn(`${receiver}: ${errorText(error)}`);
      }
    }
    this.#working.delete(receiver);
    this.#waiting.delete(receiver);
  }
}
