import { isHarmlessTwice } from "../../model/definition/harmless-twice.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Resource } from "../state/entities.ts";
import { primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * `requires: quorum` waives the fencing of a lost node. A member that must be fenced is known to run its resources
 * until then, so they wait for its fencing, unless a second copy is harmless. Without quorum this does not apply,
 * because a resource that needs fencing also needs quorum, which `requires: nothing` waives.
 */
export function awaitFencingOfMembers(ws: WorkingSet): void {
  if (ws.definition.awaitsFencingOfMembers !== true) return;
  if (!ws.options.fencingEnabled || !ws.quorate) return;
  const isOnFencedMember = ({ found }: Resource): boolean =>
    found.runningOn.some(({ online, unclean }) => online && unclean);
  for (const top of ws.resources) {
    const primitives = primitivesOf(top);
    if (!primitives.some(isOnFencedMember)) continue;
    for (const { baseId, config } of primitives)
      config.needsFencing ||= !isHarmlessTwice(ws.definition, resourceIdOf(baseId));
  }
}
