import type { Failback } from "../../model/definition/failback.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { SharedFailback } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/**
 * Tracks the resources that will return to a preferred node (`failback: after`), and since when that node has been
 * healthy. Each plan continues from the previous one. The DC informs the members, so that its successor does not
 * restart the wait.
 */
export class FailbackMemory {
  #known: ReadonlyMap<string, Failback> = new Map();
  /** Whether members may hold entries. */
  #isShared = false;
  #told = "";

  /** By resource. */
  get known(): ReadonlyMap<string, Failback> {
    return this.#known;
  }

  /** Takes the entries from a plan that this node made as the DC. */
  follow({ placements }: Pick<Plan, "placements">): void {
    const found = placements.flatMap(({ resource, failback }) => {
      return failback === undefined ? [] : [[resource, failback] as const];
    });
    this.#known = new Map(found);
  }

  /** Takes the entries that the DC has sent. */
  hear(told: readonly SharedFailback[]): void {
    this.#known = new Map(told.map(({ resource, ...failback }) => [resource, failback]));
    this.#isShared ||= told.length > 0;
    this.#told = "";
  }

  /** Drops the entries for lost nodes. Without quorum it drops all, since the other side's view is unknown. */
  viewed(lost: readonly string[], isQuorate: boolean): void {
    const kept = [...this.#known].filter(([, { node }]) => isQuorate && !lost.includes(node));
    this.#known = new Map(kept);
  }

  /** The entries to send; undefined if these members already have them. */
  news(members: ReadonlyMap<string, number>): readonly SharedFailback[] | undefined {
    if (this.#known.size === 0 && !this.#isShared) return undefined;
    const all = [...this.#known].map(([resource, failback]) => ({ resource, ...failback }));
    const told = JSON.stringify([[...members], all]);
    if (told === this.#told) return undefined;
    this.#told = told;
    this.#isShared = true;
    return all;
  }
}

/** Sends the pending failbacks to the other members, if they have changed. */
export function sendFailbacks(node: ThisNode, failbacks: FailbackMemory): void {
  const members = node.members();
  const waiting = failbacks.news(members);
  if (waiting === undefined) return;
  for (const name of members.keys()) {
    if (name !== node.self) node.send(name, { t: "failbacks", waiting });
  }
}
