import { coordinatorOf } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { workShareFor } from "../settings/work-limits.ts";

/** The fraction of the usual work that this host can take at its current load. */
export class HostLoad {
  part = 1;
}

/** Handles a load reading, and informs the DC if it changes this node's capacity. */
export function hostLoad(node: ThisNode, load: HostLoad, perCore: number): void {
  const part = workShareFor(perCore, node.definition.policy);
  if (part === load.part) return;
  load.part = part;
  reportLoad(node, load);
}

/** Must also be called for a new DC, which does not know this node's load. */
export function reportLoad(node: ThisNode, load: HostLoad): void {
  const dc = coordinatorOf(node);
  if (dc !== undefined) node.send(dc, { t: "load", part: load.part });
}
