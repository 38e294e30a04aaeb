import { ACT } from "../state/action-flags.ts";
import { clusterAction } from "../state/action-index.ts";
import type { Action, Node, Resource } from "../state/entities.ts";
import { canFence } from "../state/fencing-need.ts";
import { primitivesOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** The node attribute that lists the devices changed since a member was unfenced. */
const DEVICES_CHANGED = "#devices-changed";
/** Marks a member that is still cut off. With SCSI reservations it cannot fence others, even if it runs nothing. */
const STILL_FENCED = "#still-fenced";

/** Delay in favour of the node with the more important resources, in an even split. */
function priorityDelayMs(ws: WorkingSet, node: Node): number {
  const delay = ws.options.priorityFencingDelayMs;
  if (delay <= 0 || node.kind !== "member" || node.online) return 0;
  const members = ws.nodes.filter((each) => each.kind === "member");
  const online = members.filter((each) => each.online).length;
  if (online > Math.trunc(members.length / 2)) return 0;
  const priorities = members.map((each) => each.priority);
  const top = Math.max(...priorities);
  if (top === Math.min(...priorities) || node.priority < top) return 0;
  return delay;
}

/** Finds or creates a node's fencing action. The operation defaults to `fencing-action`. */
export function fenceAction(
  ws: WorkingSet,
  node: Node,
  operation: "reboot" | "off" | "on" | undefined,
  optional: boolean,
  reason: string | undefined,
): Action {
  const method = operation ?? ws.options.fencingAction;
  const key = `stonith-${node.name}-${method}`;
  const known = ws.singletons.has(key);
  const action = clusterAction(ws, key, "stonith", node, true);
  action.fenceOperation = method;
  if (!known && ws.enableUnfencing) noteDevices(ws, action, node);
  if (method !== "on" && ws.options.priorityFencingDelayMs > 0 && node.fencePriorityDelay) {
    const delay = Math.trunc(priorityDelayMs(ws, node) / 1000);
    action.meta = { ...action.meta, "priority-fencing-delay": String(delay) };
  }
  if (!optional && canFence(ws, node)) action.clear(ACT.optional);
  if (reason !== undefined) action.because(reason);
  return action;
}

/**
 * Requires unfencing again if an unfencing device has changed. A remote node stores the digests
 * itself; for a member, the collected status lists the changed devices.
 */
function noteDevices(ws: WorkingSet, action: Action, node: Node): void {
  if (node.kind === "member") {
    const devices = node.attributes.get(DEVICES_CHANGED);
    const isCutOff =
      node.attributes.has(STILL_FENCED) &&
      !node.attributes.has("#node-unfenced") &&
      node.online &&
      !node.unclean &&
      !node.shutdown;
    if (
      (devices === undefined && !isCutOff) ||
      action.fenceOperation !== "on" ||
      !canFence(ws, node)
    )
      return;
    action.clear(ACT.optional);
    action.because(isCutOff ? "it is still cut off" : `definition of ${devices} changed`);
    return;
  }
  const { all, secure, changed } = deviceDigests(ws, node);
  action.meta = { ...action.meta, "digests-all": all, "digests-secure": secure };
  if (changed === undefined) return;
  action.clear(ACT.optional);
  action.because(`definition of ${changed.id} changed`);
}

/**
 * Remote nodes have no history of the devices that unfenced them, so they store digests of the
 * device definitions in attributes, as a sequence of `device:agent:digest,` entries.
 */
interface DeviceDigests {
  readonly all: string;
  readonly secure: string;
  /** A device whose definition has changed since the node was unfenced. */
  readonly changed: Resource | undefined;
}

function deviceDigests(ws: WorkingSet, node: Node): DeviceDigests {
  let all = "";
  let secure = "";
  let changed: Resource | undefined;
  for (const device of ws.resources.flatMap((each) => primitivesOf(each))) {
    if (!device.config.isFenceDevice || !device.config.providesUnfencing) continue;
    const digests = ws.services.fenceDigests(device, node);
    const name = `${device.id}:${device.config.agent?.type ?? ""}`;
    const remembered = (which: string, digest: string): boolean =>
      node.attributes.get(`#digests-${which}`)?.includes(`${name}:${digest},`) ?? false;
    all += `${name}:${digests.all},`;
    secure += `${name}:${digests.secure},`;
    if (!node.attributes.has("#digests-all") || remembered("all", digests.all)) continue;
    if (!remembered("secure", digests.secure)) changed ??= device;
  }
  return { all, secure, changed };
}
