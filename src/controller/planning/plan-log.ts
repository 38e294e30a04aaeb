import { type Note, note } from "../../core/note.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { changesWords, firstChanges } from "../../model/text/change-words.ts";

/**
 * Logs the DC's plans: their changes and causes, the policy engine's notices, and their completion. Changes and
 * notices that consecutive plans repeat are logged once. Plans with only probes and monitors are not logged.
 */
export class PlanLog {
  #notices: ReadonlySet<string> = new Set();
  #changes = "";
  /** A plan was logged, but its completion was not yet. */
  #isOpen = false;
  #hasBlocked = false;

  /** Resets the log, because a new DC reports everything again. */
  forget(): void {
    this.#notices = new Set();
    this.#changes = "";
    this.#isOpen = false;
  }

  /** Logs the completion. After that, the same changes are logged again. */
  settled(transition: number): Note[] {
    const isNews = this.#isOpen;
    this.#changes = "";
    this.#isOpen = false;
    const told = this.#hasBlocked ? "nothing more can be done for now" : "nothing is left to do";
    return isNews ? [note("info", "settled", told, { transition })] : [];
  }

  /** The engine's new notices, for example that a resource is blocked until it is cleaned up. */
  notices(plan: Plan): Note[] {
    const before = this.#notices;
    this.#notices = new Set(plan.notices.map(({ message }) => message));
    const news = plan.notices.filter(({ message }) => !before.has(message));
    return news.map(({ level, code, message, node, resource }) => {
      return note(level, code, message, {
        ...(resource === undefined ? {} : { resource }),
        ...(node === undefined ? {} : { node }),
      });
    });
  }

  /** The log entry for the start of a transition, with its cause. */
  begun(plan: Plan, transition: number, because: string): Note {
    const changes = changesWords(firstChanges(plan.summary));
    const isNews = changes !== "" && changes !== this.#changes;
    this.#changes = changes;
    this.#isOpen ||= isNews;
    this.#hasBlocked = plan.summary.some((row) => row.blocked === true);
    const told = changes === "" ? "no change in placement" : changes;
    const fields = { transition, actions: plan.actions.length };
    const message = `transition ${transition} (${because}): ${told}`;
    return note(isNews ? "info" : "debug", "plan", message, fields);
  }
}
