import type { FencingDevice } from "./definition.ts";
import { mappingsFor } from "./host-map.ts";

/** The node's plug according to `targets` or the option host-map. */
export function mappedPlug({ plugs, options }: FencingDevice, node: string): string | undefined {
  if (plugs !== undefined) return plugs.get(node);
  return mappingsFor(options.get("host-map") ?? "", node)[0]?.value;
}

/** Whether the device itself names the node. */
export function isTargetOf(device: FencingDevice, node: string): boolean {
  return device.targets.includes(node) || mappedPlug(device, node) !== undefined;
}

/** Whether the device is tried for a node that has no topology. */
export function canFence(device: FencingDevice, node: string): boolean {
  return hostCheckOf(device) !== "given" || isTargetOf(device, node);
}

/**
 * How a device's targets are determined (Pacemaker's pcmk_host_check).
 *
 * - `given`: by its targets or host-map.
 * - `list`: by its list action.
 * - `list-if-known`: the same, but all nodes if it has no list action.
 * - `status`: any node whose state it can report.
 * - `none`: all nodes.
 */
export function hostCheckOf(
  device: FencingDevice,
): "given" | "list" | "list-if-known" | "status" | "none" {
  const { targets, options, agent } = device;
  switch (options.get("host-check")) {
    case "static-list":
      return "given";
    case "dynamic-list":
      return "list";
    case "status":
      return "status";
    case "none":
      return "none";
    default:
      if (targets.length > 0 || device.plugs !== undefined || options.has("host-map"))
        return "given";
      return agent.startsWith("fence_") ? "list-if-known" : "none";
  }
}
