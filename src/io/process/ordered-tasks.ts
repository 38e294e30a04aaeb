import { errorText } from "../../core/error-text.ts";

/** The queue limit per receiver. Beyond it, the oldest task is dropped. */
const WAITING_MAX = 100;

interface Task {
  readonly run: () => Promise<void>;
  readonly onDropped: (() => void) | undefined;
}

/** Runs background tasks one at a time and in order for each receiver. A failure is only logged. */
export class OrderedTasks {
  readonly #warn: (message: string) => void;
  readonly #waiting = new Map<string, Task[]>();
  readonly #working = new Map<string, Promise<void>>();

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  /** `receiver` names the queue in messages. */
  add(receiver: string, run: Task["run"], onDropped?: () => void): void {
    const waiting = this.#waiting.get(receiver) ?? [];
    this.#waiting.set(receiver, waiting);
    if (waiting.length >= WAITING_MAX) {
      this.#warn(
        `${receiver} is too slow: the oldest of ${WAITING_MAX} waiting notifications is dropped`,
      );
      waiting.shift()?.onDropped?.();
    }
    waiting.push({ run, onDropped });
    if (!this.#working.has(receiver)) this.#working.set(receiver, this.#work(receiver, waiting));
  }

  /** Resolves when no task is running or waiting. */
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
