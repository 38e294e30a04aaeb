import { isHostAddress } from "../../model/definition/host-address-agents.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { startOrder } from "../ordering/start-order.ts";
import { ACT } from "../state/action-flags.ts";
import { actionsExactly } from "../state/action-index.ts";
import type { Resource } from "../state/entities.ts";
import { primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Under `stop_unexpected`, the retained copy has no stop that an order could require. Returns those that must restart
 * nevertheless, because the finished plan stops a dependency on their node. Pacemaker leaves them running.
 */
export function copiesToRestart(ws: WorkingSet): string[] {
  if (ws.definition.keepsMonitoredCopy !== true) return [];
  if (!ws.notices.some(({ code }) => code === "multiply-active")) return [];
  const { before } = startOrder(ws.definition);
  const primitives = ws.resources.flatMap((top) => primitivesOf(top));
  return primitives.flatMap(({ id, baseId, actions, config, assignment: { node } }) => {
    if (!node || !actions.stopUnexpected || config.multipleActive !== "stop_unexpected") return [];
    const earlier = new Set(before.get(resourceIdOf(baseId)));
    for (const each of earlier) for (const next of before.get(each) ?? []) earlier.add(next);
    const dependencies = [...earlier].flatMap((each) => ws.byBaseId.get(each) ?? []);
    // The pseudo-start of another retained copy restarts the single copies after it. That need not spread from or
    // to an address, which is never busy and keeps nothing busy.
    const hasRetained = dependencies.some((each) => each.actions.stopUnexpected);
    const isIgnored = ({ found, config: { agent } }: Resource): boolean =>
      hasRetained &&
      !found.failed &&
      found.runningOn.length <= 1 &&
      [agent, config.agent].some(isHostAddress);
    const stops = dependencies
      .filter((each) => !isIgnored(each))
      .flatMap((each) => actionsExactly(each.actions, "stop_0", node));
    return stops.some((stop) => !stop.is(ACT.optional) && stop.is(ACT.runnable)) ? id : [];
  });
}

/** To be called before the actions are created. */
export function restartCopies(ws: WorkingSet, ids: readonly string[]): void {
  for (const id of ids) {
    for (const resource of ws.byBaseId.get(resourceIdOf(id)) ?? [])
      resource.config.multipleActive = "stop_start";
  }
}
