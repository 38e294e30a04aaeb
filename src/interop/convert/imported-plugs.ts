import type { FencingDevice } from "../../model/definition/definition.ts";
import { hostMapProblem, isSameName, parseHostMap } from "../../model/definition/host-map.ts";
import { fixedPlugs, namesPlug } from "../../model/definition/plug-parameters.ts";

/** The node's name as the cluster spells it. */
export function nodeNamed(name: string, nodes: ReadonlySet<string>): string {
  return nodes.has(name) ? name : ([...nodes].find((node) => isSameName(node, name)) ?? name);
}

/** States each node's plug as Pacemaker would have chosen it. */
export function withPlugs(
  device: FencingDevice,
  nodes: ReadonlySet<string>,
  remark: (text: string) => void,
): FencingDevice {
  const params = new Map(
    [...device.params].filter(([name, value]) => value !== "dynamic" || !namesPlug(device, name)),
  );
  const convert = device.options.has("host-map") ? withMappedPlugs : withFixedPlug;
  return convert({ ...device, params }, nodes, remark);
}

/** Turns the host map into `targets`. An unclear map stays as it is, for `config check` to report. */
function withMappedPlugs(
  device: FencingDevice,
  nodes: ReadonlySet<string>,
  remark: (text: string) => void,
): FencingDevice {
  const text = device.options.get("host-map") ?? "";
  const entries = parseHostMap(text).map((each) => ({
    ...each,
    node: nodeNamed(each.node, nodes),
  }));
  const isUnclear = [...nodes].some((node) => hostMapProblem(text, node) !== undefined);
  if (isUnclear || !entries.some(({ node }) => nodes.has(node))) return device;
  const plugs = new Map(device.targets.map((node) => [node, node]));
  for (const { node, value } of entries) {
    // Pacemaker drops every backslash, even an escaped one.
    if (nodes.has(node)) plugs.set(node, value.replaceAll("\\", ""));
    else remark(`has a plug for ${node}, which is left out: the CIB has no such node`);
  }
  const options = new Map([...device.options].filter(([name]) => name !== "host-map"));
  return { ...device, targets: [...plugs.keys()], plugs, options };
}

/**
 * Binds a device whose parameters select one machine to that node. Without `host-argument`,
 * daemons before 0.4 would override the parameter with the node's name.
 */
function withFixedPlug(
  device: FencingDevice,
  nodes: ReadonlySet<string>,
  remark: (text: string) => void,
): FencingDevice {
  const [fixed] = fixedPlugs(device);
  if (fixed === undefined) return device;
  const node = nodeNamed(fixed.value, nodes);
  const targets = device.targets.length === 0 && nodes.has(node) ? [node] : device.targets;
  if (targets.length !== 1) {
    remark(`has a fixed ${fixed.name} but not exactly one target: write targets: [NODE]`);
    return device;
  }
  const argument = device.options.get("host-argument") ?? fixed.name;
  return { ...device, targets, options: new Map(device.options).set("host-argument", argument) };
}
