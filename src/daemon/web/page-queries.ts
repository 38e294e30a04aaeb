import type { Millis } from "../../core/units.ts";

/** Users send few queries, but a page requests its explanations again after each change. */
const WAITING_MAX = 50;

/** Each query makes the DC plan. The pause leaves it four fifths of its time for other work. */
const REST_SHARE = 4;
const REST_MAX_MS: Millis = 5_000;

/** Sends the queries of status pages to the DC one at a time, with a pause after each. */
export class PageQueries {
  #turn: Promise<void> = Promise.resolve();
  #waiting = 0;

  /** Resolves with undefined if too many queries are waiting. */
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
