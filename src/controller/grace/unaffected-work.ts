import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Placement, Plan, PlanAction } from "../../model/reports/plan.ts";
import { quickness } from "../../policy/quick-resources.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";

/**
 * Work that need not wait for a silent node: recovering from a failure, and finishing a change that had
 * begun, provided that the whole family of resources is known to be on members.
 */
export class UnaffectedWork {
  /** The last plan that this DC made while no node was silent. */
  #calmPlan: Plan | undefined;
  /** The families with such work, each with all nodes that it has used or was sent to. */
  readonly #families = new Map<string, Set<string>>();

  /** No node is silent, or (without a plan) this node is not the DC. */
  reset(calmPlan?: Plan): void {
    this.#calmPlan = calmPlan;
    if (this.#families.size > 0) this.#families.clear();
  }

  /** Returns the ids of the primitives on which `plan` may act although a node is silent. */
  resources(node: NodeFacts, plan: Plan): Set<string> {
    const calm = byFamily(node, this.#calmPlan);
    const begun = new Set(this.#calmPlan?.actions.map(disturbedBy));
    const found = new Set<string>();
    for (const [family, placements] of byFamily(node, plan)) {
      const ids = placements.map(({ resource }) => resourceIdOf(resource));
      const before = calm.get(family);
      const hasWork = placements.some(({ failed }) => failed) || ids.some((id) => begun.has(id));
      // To a new DC, an instance on a silent node looks stopped.
      const isLocated =
        before !== undefined || placements.every(({ current }) => current.nodes.length > 0);
      const used =
        this.#families.get(family) ?? (hasWork && isLocated ? new Set<string>() : undefined);
      if (used === undefined) continue;
      for (const { current, next } of [...(before ?? []), ...placements]) {
        for (const name of [...current.nodes, ...next.nodes]) used.add(name);
      }
      this.#families.set(family, used);
      if ([...used].every((name) => node.members().has(name))) for (const id of ids) found.add(id);
    }
    return found;
  }
}

function byFamily({ definition }: NodeFacts, plan: Plan | undefined): Map<string, Placement[]> {
  const { waiting } = quickness(definition);
  const families = new Map<string, Placement[]>();
  for (const placement of plan?.placements ?? []) {
    const family = waiting.get(resourceIdOf(placement.resource))?.family;
    if (family === undefined) continue;
    if (!families.has(family)) families.set(family, []);
    families.get(family)!.push(placement);
  }
  return families;
}

/**
 * The id of the resource that an action may disturb. Undefined for probes, monitors and
 * pseudo-actions.
 */
export function disturbedBy({ kind, operation, resource }: PlanAction): string | undefined {
  const disturbs = kind === "resource" && operation !== "monitor" && resource !== undefined;
  return disturbs ? resourceIdOf(resource) : undefined;
}
