import type { Plan } from "../../model/reports/plan.ts";
import { type KeptResource, keptBy } from "../contracts/kept-resources.ts";

/** Addresses are announced again once all has settled, if a node has joined. */
export class Announcing {
  #isDue = false;
  /** What was active several times since all was settled, and its one place. */
  readonly #kept = new Map<string, KeptResource>();

  joined(): void {
    this.#isDue = true;
  }

  planned(plan: Plan): void {
    for (const kept of keptBy(plan)) this.#kept.set(kept.resource, kept);
  }

  /** All has settled: what was kept where since the last time; undefined: nothing is to be announced. */
  take(): KeptResource[] | undefined {
    if (!this.#isDue) return undefined;
    this.#isDue = false;
    const kept = [...this.#kept.values()];
    this.#kept.clear();
    return kept;
  }
}
