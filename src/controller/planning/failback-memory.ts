import type { Failback } from "../../model/definition/failback.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { SharedFailback } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/**
 * What goes back to a better node after a while (`failback: after`), and since when that node has been fit. Every
 * plan continues from the one before it. The DC informs the members, so that its successor does not begin to wait anew.
 */
export class FailbackMemory {
  #known: ReadonlyMap<string, Failback> = new Map();
  /** Members may know of some. */
  #isShared = false;
  #told = "";

  /** By resource. */
  get known(): ReadonlyMap<string, Failback> {
    return this.#known;
  }

  /** This node coordinates, and has made a plan. */
  follow({ placements }: Pick<Plan, "placements">): void {
    const found = placements.flatMap(({ resource, failback }) => {
      return failback === undefined ? [] : [[resource, failback] as const];
    });
    this.#known = new Map(found);
  }

  /** The DC tells this node. */
  hear(told: readonly SharedFailback[]): void {
    this.#known = new Map(told.map(({ resource, ...failback }) => [resource, failback]));
    this.#isShared ||= told.length > 0;
    this.#told = "";
  }

  /** Nodes fell out of the view, and are not fit; who has no quorum does not know what the others see. */
  viewed(lost: readonly string[], isQuorate: boolean): void {
    const kept = [...this.#known].filter(([, { node }]) => isQuorate && !lost.includes(node));
    this.#known = new Map(kept);
  }

  /** What these members do not know yet; undefined: nothing. */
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

/** The DC tells the other members what waits, if that has changed. */
export function tellFailbacks(node: ThisNode, failbacks: FailbackMemory): void {
  const members = node.members();
  const waiting = failbacks.news(members);
  if (waiting === undefined) return;
  for (const name of members.keys()) {
    if (name !== node.self) node.send(name, { t: "failbacks", waiting });
  }
}
