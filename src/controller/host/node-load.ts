import { coordinatorOf } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { workShareFor } from "../settings/work-limits.ts";

/** The part of the usual work that this host can take by its load. */
export class HostLoad {
  part = 1;
}

/** This host's load was read: the coordinator learns it when that changes how much it should ask for. */
export function hostLoad(node: ThisNode, load: HostLoad, perCore: number): void {
  const part = workShareFor(perCore, node.definition.policy);
  if (part === load.part) return;
  load.part = part;
  tellLoad(node, load);
}

/** To be called for a new coordinator, too: it knows nothing of this node's load. */
export function tellLoad(node: ThisNode, load: HostLoad): void {
  const dc = coordinatorOf(node);
  if (dc !== undefined) node.send(dc, { t: "load", part: load.part });
}
