import type { OutageEvent } from "./outage-events.ts";

/** The constraints of every cluster with an operator. `stores` is a clone, `replicas` a promotable one. */
export const ORDER_CONSTRAINTS = `constraints:
  colocation:
    - { resource: db, with: stores }
    - { resource: db, with: "replicas:Promoted" }
  order:
    - { first: stores, then: db }
    - { first: "replicas:promote", then: "db:start" }
    - { first: db, then: job }
`;

/** The same orders, for primitives. */
const ORDERS = [
  { first: "store", action: "start", dependent: "db", isColocated: true },
  { first: "replica", action: "promote", dependent: "db", isColocated: true },
  { first: "db", action: "start", dependent: "job", isColocated: false },
] as const;

/** The actions whose effect each action ends. */
const UNDOES: Readonly<Record<string, readonly string[]>> = {
  stop: ["start", "promote"],
  demote: ["promote"],
};

/**
 * Checks the agents' runs against the mandatory orders. Across nodes it only requires that starts do
 * not overlap, because a node can fail or lose quorum before the other one learns of it.
 */
export class OrderJudge {
  /** For each node, the starts and promotions that have not been undone, as "ACTION RESOURCE". */
  readonly #nodes = new Map<string, Map<string, "running" | "done">>();
  #unmanaged: string | undefined;

  /** A resource in maintenance is not stopped. As in Pacemaker, the resources below it stop anyway. */
  beginOutage(events: readonly OutageEvent[]): void {
    this.#unmanaged = events.some(({ kind }) => kind === "db-maintenance") ? "db" : undefined;
  }

  /** Records that an agent begins, and describes the order that this violates. */
  begin(node: string, action: string, resource: string): string | undefined {
    const here = this.#of(node);
    const key = `${action} ${resource}`;
    const violation =
      action === "start"
        ? this.#earlyStart(node, resource)
        : this.#earlyEnd(node, action, resource);
    if (["start", "promote"].includes(action) && !here.has(key)) here.set(key, "running");
    return violation && `${key} begins on ${node} ${violation}`;
  }

  /** Records that an agent has succeeded. */
  end(node: string, action: string, resource: string): void {
    const here = this.#of(node);
    if (here.has(`${action} ${resource}`)) here.set(`${action} ${resource}`, "done");
    for (const undone of UNDOES[action] ?? []) here.delete(`${undone} ${resource}`);
  }

  powerOff(node: string): void {
    this.#nodes.delete(node);
  }

  #earlyStart(node: string, resource: string): string | undefined {
    for (const { first, action, dependent, isColocated } of ORDERS) {
      if (dependent !== resource) continue;
      const key = `${action} ${first}`;
      const states = [...this.#nodes.values()].map((each) => each.get(key));
      const isEarly = isColocated
        ? this.#of(node).get(key) !== "done"
        : states.includes("running") && !states.includes("done");
      if (isEarly) return `before ${key} has finished`;
    }
    return undefined;
  }

  #earlyEnd(node: string, ending: string, resource: string): string | undefined {
    const here = this.#of(node);
    const order = ORDERS.find(
      ({ first, action, dependent }) =>
        first === resource &&
        dependent !== this.#unmanaged &&
        UNDOES[ending]?.includes(action) &&
        here.has(`${action} ${first}`) &&
        here.get(`start ${dependent}`) === "done",
    );
    return order && `before stop ${order.dependent} has finished`;
  }

  #of(node: string): Map<string, "running" | "done"> {
    if (!this.#nodes.has(node)) this.#nodes.set(node, new Map());
    return this.#nodes.get(node)!;
  }
}
