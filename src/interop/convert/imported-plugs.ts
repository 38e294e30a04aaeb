import type { FencingDevice } from "../../model/definition/definition.ts";

/** Parameters that select the machine, whichever node the agent is asked to fence. */
function selectorsOf(agent: string): string[] {
  if (!agent.startsWith("fence_") || agent === "fence_legacy") return [];
  return ["plug", "port", "uuid", ...(/^fence_(xvm|virt)$/.test(agent) ? ["domain"] : [])];
}

/**
 * Binds a device whose parameters select one machine to that machine. Agents treat these parameters
 * as synonyms of `plug`, so the node's name, which the daemon appends as `plug`, would override them.
 */
export function withFixedPlug(
  device: FencingDevice,
  nodes: ReadonlySet<string>,
  remark: (text: string) => void,
): FencingDevice {
  const { params, options } = device;
  const name = selectorsOf(device.agent).find((each) => params.has(each));
  if (name === undefined) return device;
  const value = params.get(name)!;
  // Pacemaker replaces this value with the node's name.
  if (value === "dynamic") {
    return { ...device, params: new Map([...params].filter(([each]) => each !== name)) };
  }
  if (options.has("host-map") || options.has("host-argument")) return device;
  const targets = device.targets.length === 0 && nodes.has(value) ? [value] : device.targets;
  if (targets.length !== 1) {
    remark(
      `has a fixed ${name} but not exactly one target: replace ${name} with the option host-map`,
    );
    return device;
  }
  return { ...device, targets, options: new Map([...options, ["host-argument", name]]) };
}
