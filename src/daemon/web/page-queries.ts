import type { Millis } from "../../core/units.ts";

/** A person asks a few, and a page asks again for explanations when things change. */
const WAITING_MAX = 50;

/** The DC makes a plan for each: it is to have four fifths of the time for itself. */
const REST_SHARE = 4;
const REST_MAX_MS: Millis = 5_000;

/** What pages ask of the DC: one question after the other, with a rest after each. */
export class PageQuestions {
  #turn: Promise<void> = Promise.resolve();
  #waiting = 0;

  /** Undefined: too many wait. */
  async ask<Answer>(question: () => Promise<Answer>): Promise<Answer | undefined> {
    if (this.#waiting >= WAITING_MAX) return undefined;
    this.#waiting += 1;
    let began = 0;
    const answer = this.#turn.then(() => {
      began = Date.now();
      return question();
    });
    const rest = async (): Promise<void> => {
      this.#waiting -= 1;
      const restMs = Math.min((Date.now() - began) * REST_SHARE, REST_MAX_MS);
      await new Promise((resolve) => setTimeout(resolve, restMs));
    };
    this.#turn = answer.then(rest, rest);
    return await answer;
  }
}
