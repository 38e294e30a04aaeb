import type { FencingDevice, FencingSettings } from "./definition.ts";
import { canFence, hostCheckOf, isTargetOf, mappedPlug } from "./device-targets.ts";
import { hostMapProblem } from "./host-map.ts";
import {
  fixedPlugs,
  isDeclared,
  isFenceAgent,
  isVirtAgent,
  namesPlug,
  outletsOf,
  overridingSelector,
  paramOf,
  plugArgument,
  usesPlugs,
} from "./plug-parameters.ts";

/** Why a device might switch another machine than the intended one. It is then not called. */
export interface PlugProblem {
  readonly reason: string;
  readonly remedy: string;
}

export interface NodePlugProblem extends PlugProblem {
  readonly device: string;
  readonly node: string;
}

/** A device that would be used for a node. */
interface Assignment {
  readonly device: FencingDevice;
  readonly node: string;
  /** The device or the topology names the node. */
  readonly isExplicit: boolean;
}

const ONE_EACH = 'give each node its own plug, in one place: targets: { NODE: "PLUG" }';

/** These differ between two definitions of the same equipment without making it another. */
const INCIDENTAL =
  /^(delay|power.wait|login|username|identity.file|privilege|privlvl|lanplus|interface|method)$|^(verbose|pass|cipher|ssl)|timeout$/;

const known = new WeakMap<FencingSettings, readonly NodePlugProblem[]>();

/** The node's plug, if the definition states one. */
export function definedPlug(device: FencingDevice, node: string): string | undefined {
  return (usesPlugs(device) ? mappedPlug(device, node) : undefined) ?? fixedPlugs(device)[0]?.value;
}

/** All problems that show without asking a device. */
export function plugProblems(settings: FencingSettings): readonly NodePlugProblem[] {
  const problems = known.get(settings) ?? findProblems(assignmentsOf(settings));
  known.set(settings, problems);
  return problems;
}

function assignmentsOf({ devices, nodes, topology }: FencingSettings): Assignment[] {
  return devices.flatMap((device) =>
    nodes.flatMap((node) => {
      const levels = topology.get(node);
      const isExplicit = isTargetOf(device, node) || levels?.flat().includes(device.name) === true;
      const isUsed = isExplicit || (levels === undefined && canFence(device, node));
      return isUsed ? { device, node, isExplicit } : [];
    }),
  );
}

function findProblems(assignments: readonly Assignment[]): NodePlugProblem[] {
  const byOutlet = new Map<string, Assignment[]>();
  for (const each of assignments) {
    for (const key of outletKeys(each)) byOutlet.set(key, [...(byOutlet.get(key) ?? []), each]);
  }
  return assignments.flatMap((own) => {
    const { device, node } = own;
    // A node that merely falls to a device does not take it from the node that it is meant for.
    const rival = outletKeys(own)
      .flatMap((key) => byOutlet.get(key) ?? [])
      .find((other) => other.node !== node && (other.isExplicit || !own.isExplicit));
    const problem =
      writtenProblem(device, node) ?? unmappedProblem(own) ?? (rival && sharingProblem(own, rival));
    return problem === undefined ? [] : { device: device.name, node, ...problem };
  });
}

/** Equal keys mean the same outlet of the same equipment, even under two device names. */
function outletKeys({ device, node }: Assignment): string[] {
  const equipment = [...device.params]
    .filter(([name]) => !namesPlug(device, name) && !INCIDENTAL.test(name))
    .map(([name, value]) => [name === "ipaddr" ? "ip" : name, value])
    .sort();
  const keyOf = (outlet: string): string => JSON.stringify([device.agent, equipment, outlet]);
  if (overridingSelector(device) !== undefined) return [keyOf("")];
  const plug = definedPlug(device, node);
  if (plug === undefined && hostCheckOf(device) === "list") return [];
  return outletsOf(device, plug || node).map(keyOf);
}

function sharingProblem({ device, node }: Assignment, rival: Assignment): PlugProblem {
  const both = [node, rival.node].sort().join(" and ");
  const selector = overridingSelector(device) ?? fixedPlugs(device)[0];
  const { name, value } = selector ?? { name: "plug", value: definedPlug(device, node) ?? node };
  const reason = `${name} "${value}" would be switched for both ${both}`;
  if (rival.device !== device) {
    const remedy = `correct the ${name} of ${device.name} or of ${rival.device.name}`;
    return { reason: `${reason} (by ${rival.device.name})`, remedy };
  }
  if (selector === undefined) return { reason, remedy: ONE_EACH };
  const remedy = "define one device for each node, with targets: [NODE]";
  return { reason, remedy: remedy + otherPortHint(name) };
}

function otherPortHint(name: string): string {
  return name === "port" ? "; if port is a network port, set the option host-argument: plug" : "";
}

/** Only a topology leads here. The node's name would be passed, and may be another machine's. */
function unmappedProblem({ device, node }: Assignment): PlugProblem | undefined {
  const isOnlyMapped = device.targets.length === 0 && Boolean(device.options.get("host-map"));
  if (!isOnlyMapped || canFence(device, node)) return undefined;
  const remedy = `add ${node} to it, or remove the device from the topology of ${node}`;
  return { reason: `its host-map does not name ${node}`, remedy };
}

function writtenProblem(device: FencingDevice, node: string): PlugProblem | undefined {
  if (overridingSelector(device) !== undefined) return undefined;
  if (usesPlugs(device) && device.plugs === undefined) {
    const unclear = hostMapProblem(device.options.get("host-map") ?? "", node);
    if (unclear !== undefined) return { reason: `its host-map ${unclear}`, remedy: ONE_EACH };
    const misplaced = paramOf(device, "pcmk_host_map") ?? paramOf(device, "host_map");
    if (misplaced !== undefined && definedPlug(device, node) === undefined) {
      return { reason: "a host map has no effect under params", remedy: ONE_EACH };
    }
  }
  return passingProblem(device, node, definedPlug(device, node));
}

/** Why a fence agent would not act on exactly this plug. */
export function passingProblem(
  device: Pick<FencingDevice, "agent" | "params" | "options" | "declared">,
  node: string,
  plug: string | undefined,
): PlugProblem | undefined {
  const { agent } = device;
  if (plug === undefined || !isFenceAgent(agent) || overridingSelector(device)) return undefined;
  const argument = plugArgument(device) ?? "";
  for (const { name, value } of fixedPlugs(device)) {
    if (value !== plug) {
      const reason = `the plug of ${node} is "${plug}", but the parameter ${name} is "${value}"`;
      return { reason, remedy: ONE_EACH + otherPortHint(name) };
    }
    const isKnown = isDeclared(device, name) || isDeclared(device, name.replaceAll("-", "_"));
    if (!isKnown && isDeclared(device, argument)) {
      return { reason: `${agent} has no parameter ${name}`, remedy: `rename it to ${argument}` };
    }
  }
  const problem = (what: string, remedy = "correct the plug"): PlugProblem => ({
    reason: `the plug of ${node} ${what}`,
    remedy,
  });
  if (plug === "") return problem("is empty", ONE_EACH);
  if (/\p{Cc}/u.test(plug)) return problem("contains a line break or another control character");
  if (/\s$/.test(plug)) return problem("ends with a space, which agents drop");
  if (outletsOf(device, plug).includes("")) return problem(`has an empty part: "${plug}"`);
  return isVirtAgent(agent) && plug.includes(" ")
    ? problem(`contains a space, where ${agent} stops reading`, "use the machine's UUID")
    : undefined;
}
