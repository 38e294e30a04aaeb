import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";

/** The operations after which a resource no longer serves on a node. */
type Ending = "stop" | "demote";

/**
 * Tracks where a plan leaves a resource serving while it stops or demotes it elsewhere. A copy that survived the
 * loss of its node is not started again, so the timeline would not otherwise know of it.
 */
export class StayingCopies {
  readonly #plan: Plan;
  /** By operation and resource; made on first use, as most plans stop nothing. */
  #nodes: ReadonlyMap<string, readonly string[]> | undefined;
  /** The nodes that were lost, and the copies that have failed, since the plan was made. */
  readonly #lost = new Set<string>();
  readonly #failed = new Set<string>();

  constructor(plan: Plan) {
    this.#plan = plan;
  }

  lost(node: string): void {
    this.#lost.add(node);
  }

  failed(resource: string, node: string): void {
    this.#failed.add(keyOf(resource, node));
  }

  /** Returns a node that still serves after this operation on `node`. For a clone, any instance counts. */
  after(operation: string, resource: string, node: string): string | undefined {
    if (operation !== "stop" && operation !== "demote") return undefined;
    this.#nodes ??= stayingNodes(this.#plan);
    return this.#nodes
      .get(keyOf(resource, operation))
      ?.find(
        (each) =>
          each !== node && !this.#lost.has(each) && !this.#failed.has(keyOf(resource, each)),
      );
  }
}

function stayingNodes({ actions, placements }: Plan): Map<string, string[]> {
  const ended = new Set(
    actions
      .filter(({ kind }) => kind === "resource")
      .map(({ resource, operation, node }) => `${resource} ${operation} ${node}`),
  );
  const staying = new Map<string, string[]>();
  for (const placement of placements) {
    const { resource, current, next } = placement;
    for (const ending of endingsOf(placement)) {
      const key = keyOf(resource, ending);
      const nodes = current.nodes.filter(
        (node) => next.nodes.includes(node) && !ended.has(`${resource} ${ending} ${node}`),
      );
      staying.set(key, [...(staying.get(key) ?? []), ...nodes]);
    }
  }
  return staying;
}

/** The operations that would end the instance's service; none if it is not known to serve. */
function endingsOf({ current, next, managed, blocked, failed }: Placement): Ending[] {
  if (blocked || !managed) return [];
  // With several copies, the plan stops the failed ones but does not show which are promoted.
  if (current.nodes.length > 1) return ["stop"];
  if (failed) return [];
  return current.role === "Promoted" && next.role === "Promoted" ? ["stop", "demote"] : ["stop"];
}

/** The same for all instances of a clone. */
function keyOf(resource: string, detail: string): string {
  return `${resourceIdOf(resource)} ${detail}`;
}
