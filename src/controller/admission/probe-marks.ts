import { recordOrder, reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Plan, PlanAction } from "../../model/reports/plan.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { requiresFencing } from "../fencing/stale-copies.ts";
import type { Coordinator } from "../planning/coordinator.ts";

/** On an acting coordinator: tells each unadmitted member the outcome of its probes and stops. Only a plan shows it. */
export class ProbeMarks {
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  #plan: Plan | undefined;

  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
  }

  reconcile(): void {
    const node = this.#node;
    const { plan, status, by, runner, inherited } = this.#coordinator;
    if (plan === this.#plan) return;
    this.#plan = plan;
    if (plan === undefined || !by?.acting || status.missing().length > 0) return;
    const actions = [...plan.actions, ...runner.inFlight().map(({ action }) => action)];
    const busy = new Set(
      [...actions.filter(isWork), ...inherited.running].map((each) => each.node),
    );
    const exclusive = plan.placements.filter(({ resource }) =>
      requiresFencing(node.definition, resource),
    );
    for (const name of status.memberNames()) {
      const attributes = status.get(name)?.attributes;
      if (!reportOf(attributes, RECORDS.unadmitted) || busy.has(name)) continue;
      const value = exclusive.some(({ current }) => current.nodes.includes(name))
        ? "active"
        : "idle";
      if (reportOf(attributes, RECORDS.probed) === value) continue;
      if (name === node.self) {
        node.records.enforce(RECORDS.probed, value, attributes);
        continue;
      }
      const order = {
        kind: "set-attribute",
        term: by.term,
        ...recordOrder(RECORDS.probed, value),
      } as const;
      node.send(name, { t: "order", by, order });
    }
  }
}

function isWork({ kind, operation, intervalMs }: PlanAction): boolean {
  const isProbe = operation === "monitor" && !intervalMs;
  return kind === "resource" && (isProbe || operation === "stop" || operation === "demote");
}
