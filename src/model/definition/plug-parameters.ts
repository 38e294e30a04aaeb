import { parseBoolean } from "../../core/written-boolean.ts";
import type { FencingDevice } from "./definition.ts";

/* Which parameters of a fence device select the machine. */

type Device = Pick<FencingDevice, "agent" | "params" | "options" | "declared">;

export interface Selector {
  readonly name: string;
  readonly value: string;
}

/** The clients of fence_virtd. They read their input differently from the agents in Python. */
export function isVirtAgent(agent: string): boolean {
  return agent === "fence_xvm" || agent === "fence_virt";
}

/** The agent reads its parameters on stdin. */
export function isFenceAgent(agent: string): boolean {
  return agent.startsWith("fence_") && agent !== "fence_legacy";
}

/** Agents accept hyphens for underscores. */
export function paramOf({ params }: Pick<Device, "params">, name: string): string | undefined {
  return params.get(name) ?? params.get(name.replaceAll("_", "-"));
}

export function isDeclared({ declared }: Device, name: string): boolean {
  return declared?.synonyms.some((names) => names.includes(name)) === true;
}

function synonymsOf({ declared }: Device, name: string): readonly string[] {
  return (declared?.synonyms ?? [["plug", "port"]]).find((each) => each.includes(name)) ?? [name];
}

/** The parameter in which the agent receives the plug. Like Pacemaker 2.1, this prefers `port`. */
export function plugArgument(device: Device): string | undefined {
  const configured = device.options.get("host-argument");
  if (configured !== undefined) return /^none$/i.test(configured) ? undefined : configured;
  const needsPlug = isDeclared(device, "plug") && !synonymsOf(device, "plug").includes("port");
  return needsPlug ? "plug" : "port";
}

/** Whether a parameter is the plug argument under any of its names. */
export function namesPlug(device: Device, written: string): boolean {
  const { agent, options, declared } = device;
  if (!isFenceAgent(agent)) return false;
  const names = [plugArgument(device) ?? "plug"];
  if (!options.has("host-argument")) names.push("plug");
  if (!options.has("host-argument") && declared?.hasOtherPort !== true) names.push("port");
  // The metadata of these agents does not link the former names.
  if (isVirtAgent(agent)) names.push("plug", "port", "domain");
  if (agent === "fence_vmware_soap") names.push("uuid");
  const plain = (name: string): string => name.toLowerCase().replaceAll("-", "_");
  return names.some((name) => synonymsOf(device, name).map(plain).includes(plain(written)));
}

/** The plugs among the parameters. In Pacemaker's configurations, `dynamic` stands for none. */
export function fixedPlugs(device: Device): Selector[] {
  return [...device.params]
    .filter(([name, value]) => namesPlug(device, name) && !/^dynamic$/i.test(value))
    .map(([name, value]) => ({ name, value }));
}

/** The agents of fence-agents 4.12 for the management controller of one machine. */
const CONTROLLER = /^fence_(alom|amt|i?drac|ilo\d?(_ssh|_mp)?|imm|ipmilan(plus)?|redfish|rs[ab])$/;

const OVERRIDES: Readonly<Record<string, readonly string[]>> = {
  ipmi: ["address"],
  ssh: ["address"],
  fence_kdump: ["nodename"],
  fence_mpath: ["key"],
  fence_scsi: ["key"],
  fence_openstack: ["uuid"],
  fence_xenapi: ["uuid"],
  fence_rcd_serial: ["serial_port"],
};

/** The parameter that selects one machine whatever the plug, such as the address of a BMC. */
export function overridingSelector(device: Device): Selector | undefined {
  for (const name of overridingNames(device)) {
    const value = paramOf(device, name);
    if (value !== undefined && !namesPlug(device, name)) return { name, value };
  }
  return undefined;
}

function overridingNames(device: Device): readonly string[] {
  const { agent, params, declared } = device;
  if (agent === "fence_legacy") {
    return [params.get("plugin") === "external/ec2" ? "port" : "hostname"];
  }
  if (CONTROLLER.test(agent)) {
    const takesAddress =
      parseBoolean(paramOf(device, "port_as_ip") ?? "") === true ||
      !/^(plug|port)$/.test(plugArgument(device) ?? "port");
    return takesAddress ? [] : ["ip", "ipaddr"];
  }
  const argument = plugArgument(device);
  const takesPlug = argument !== undefined && (!declared || isDeclared(device, argument));
  return OVERRIDES[agent] ?? (takesPlug ? [] : [...synonymsOf(device, "plug"), "nodename"]);
}

/** Whether a plug from `targets` or host-map reaches the agent and selects the machine. */
export function usesPlugs(device: Device): boolean {
  if (device.agent === "exec") return true;
  const isPassed = isFenceAgent(device.agent) && plugArgument(device) !== undefined;
  return isPassed && overridingSelector(device) === undefined;
}

/**
 * The outlets that a plug such as `1,2` stands for, only for comparisons. Spellings that some
 * devices treat as equal, such as `01` and `1`, give the same result.
 */
export function outletsOf(device: Pick<Device, "agent" | "params">, plug: string): string[] {
  const separator = paramOf(device, "plug_separator") || ",";
  return (device.agent === "exec" ? [plug] : plug.replace(/^"(.*)"$/, "$1").split(separator))
    .map((each) => each.trim().toLowerCase())
    .map((each) => each.replace(/^0+(?=\d+$)/, ""));
}
