import type { Override } from "../../model/cluster/cib.ts";

/**
 * Without stickiness, the planner moves running resources to even out their number per node. After an edit, a failed
 * start or a second plan would thus move unrelated resources, unannounced. Balancing therefore pauses from an edit
 * until a node joins, or enters or leaves standby. A daemon that returns from an announced restart does not count as
 * joining. Every node tracks the pause, because it may become the DC.
 */
export class BalancingPause {
  #standby: string | undefined;

  begin(overrides: readonly Override[]): void {
    this.#standby = standbyNodes(overrides);
  }

  end(): void {
    this.#standby = undefined;
  }

  lastsWith(overrides: readonly Override[]): boolean {
    return this.#standby === standbyNodes(overrides);
  }
}

function standbyNodes(overrides: readonly Override[]): string {
  return overrides.flatMap(({ kind, target }) => (kind === "standby" ? target : [])).join();
}
