import type { Plan } from "../../model/reports/plan.ts";
import { type KeptResource, keptBy } from "../contracts/surplus-copies.ts";

/** Addresses are announced again once all has settled, if a node has joined. */
export class Announcing {
  #isDue = false;
  /** The resources that were multiply active since the cluster last settled, with the node that keeps each. */
  readonly #kept = new Map<string, KeptResource>();

  joined(): void {
    this.#isDue = true;
  }

  planned(plan: Plan): void {
    for (const kept of keptBy(plan)) this.#kept.set(kept.resource, kept);
  }

  /** Called when the cluster settles. Returns the kept resources, or undefined if no announcement is due. */
  take(): KeptResource[] | undefined {
    if (!this.#isDue) return undefined;
    this.#isDue = false;
    const kept = [...this.#kept.values()];
    this.#kept.clear();
    return kept;
  }
}
