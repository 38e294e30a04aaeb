import { DEVICE_OPTIONS } from "../../config/values/fencing-options.ts";
import { currentOption } from "../../config/values/option-table.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { FencingDevice } from "../../model/definition/definition.ts";
import { plainValue } from "../../model/definition/plain-value.ts";
import {
  type Constraint,
  type PolicyDefinition,
  type PrimitiveDefinition,
  primitivesIn,
  type ResourceDefinition,
  type ResourceSet,
} from "../../model/definition/policy-definition.ts";
import { writtenTexts } from "../../model/definition/resource-options.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import { flawOf, flawText } from "../../model/definition/stock-fence-agents.ts";
import { NOWHERE, type PlaceOf } from "./imported-options.ts";
import { fromPlugin } from "./imported-plugins.ts";
import { nodeNamed, withPlugs } from "./imported-plugs.ts";
import { topologyOf } from "./imported-topology.ts";

export interface ImportedDevices {
  /** The policy without the converted resources and the references to them. */
  readonly policy: PolicyDefinition;
  readonly devices: readonly FencingDevice[];
  /** Notes and instructions for the operator. */
  readonly remarks: readonly string[];
}

const PACKAGES: Readonly<Record<string, string>> = {
  fence_legacy: "cluster-glue",
  ipmi: "ipmitool",
};

/** Parameters that Pacemaker interprets itself although they lack the prefix pcmk_. */
const OTHER_NAMES: Readonly<Record<string, string>> = {
  action: "pcmk_reboot_action",
  "stonith-timeout": "timeout",
};

/**
 * Converts stonith resources to `fencing: devices:`, with the
 * same targets, actions and parameters. Disabled ones and those with rules remain
 * resources, which `config check` reports.
 */
export function importDevices(
  policy: PolicyDefinition,
  placeOf: PlaceOf = NOWHERE,
): ImportedDevices {
  const found = new Map<string, FencingDevice>();
  const remarks: string[] = [];
  const nodes = nodeNames(policy);
  for (const primitive of policy.resources.flatMap(primitivesIn)) {
    const whole = withTemplate(primitive, policy);
    if (whole.agent?.class !== "stonith") continue;
    const device = readDevice(whole, nodes, remarks, placeOf(whole.id));
    if (device !== undefined) found.set(device.name, withWholeTimeout(device, policy));
  }
  if (found.size === 0) return { policy, devices: [], remarks };
  const devices = [...found.values()];
  const agents = [...new Set(devices.map(({ agent }) => PACKAGES[agent] ?? agent))].sort();
  remarks.unshift(
    `- install on every node that may fence: ${agents.join(", ")}`,
    "- devices are not resources here: among nodes that score the same, the choice may differ",
  );
  const fencingTopology = topologyOf(policy, nodes, found);
  return {
    policy: { ...withoutResources(policy, new Set(found.keys())), fencingTopology },
    devices,
    remarks,
  };
}

/** Pacemaker gives one call the whole fencing timeout. Daemons before 0.4 do so only with this option. */
function withWholeTimeout(device: FencingDevice, { properties }: PolicyDefinition): FencingDevice {
  if (!device.agent.startsWith("fence_") || device.options.has("timeout")) return device;
  const timeout = plainValue(properties, "fencing-timeout") ?? "60s";
  if (device.agent !== "fence_legacy" && (parseDuration(timeout) ?? 0) <= 60_000) return device;
  return { ...device, options: new Map([["reboot-timeout", timeout], ...device.options]) };
}

/** Merges a primitive with its template. */
export function withTemplate(primitive: PrimitiveDefinition, policy: PolicyDefinition) {
  const template = policy.templates.find(({ id }) => id === primitive.template);
  if (template === undefined) return primitive;
  const own = primitive.operations.map(({ name, interval }) => `${name} ${interval}`);
  const inherited = template.operations.filter(
    ({ name, interval }) => !own.includes(`${name} ${interval}`),
  );
  return {
    ...primitive,
    ...(template.agent === undefined ? {} : { agent: template.agent }),
    params: [...primitive.params, ...template.params],
    meta: [...primitive.meta, ...template.meta],
    operations: [...primitive.operations, ...inherited],
  };
}

function readDevice(
  primitive: PrimitiveDefinition,
  nodes: ReadonlySet<string>,
  remarks: string[],
  place: string,
): FencingDevice | undefined {
  const type = primitive.agent?.type ?? "";
  const refusal = reasonNotToImport(primitive);
  if (refusal !== undefined) {
    remarks.push(`- define the fencing device ${primitive.id}${place} by hand: ${refusal}`);
    return undefined;
  }
  const leaveOut = (name: string, why: string) =>
    remarks.push(`- ${name} of ${primitive.id}${place} is left out: ${why}`);
  const given = valuesOf(primitive.params);
  const written = type.startsWith("fence_")
    ? { agent: type, params: given }
    : fromPlugin(type, given, leaveOut);
  const { agent } = written;
  if (agent === "fence_legacy") {
    remarks.push(
      `- ${primitive.id}${place} uses a plugin that cannot report the power state, so its success is trusted; test it: paceline fence reboot NODE`,
    );
  }
  const flaw = flawOf(written);
  if (flaw !== undefined) {
    remarks.push(
      `- ${primitive.id}${place} does not count as fencing: ${flawText(written)}; ${flaw.remedy}`,
    );
  }
  const params = new Map<string, string>();
  const options = new Map<string, string>();
  let targets: readonly string[] = [];
  for (const [name, value] of written.params) {
    if (name === "pcmk_host_list") targets = knownNodes(value, nodes, leaveOut);
    else if (!name.startsWith("pcmk_") && OTHER_NAMES[name] === undefined) params.set(name, value);
    else setOption(options, OTHER_NAMES[name] ?? name, value, (why) => leaveOut(name, why));
  }
  if (writtenTexts(primitive.meta, "provides")[0] === "unfencing")
    options.set("provides", "unfencing");
  const check = primitive.operations.find(({ name }) => name === "monitor")?.interval ?? "0";
  if ((parseDuration(check) ?? 0) > 0) options.set("check-interval", check);
  return withPlugs({ name: primitive.id, agent, targets, params, options }, nodes, (text) =>
    remarks.push(`- ${primitive.id}${place} ${text}`),
  );
}

/** Returns the reason why a resource cannot become a device, if there is one. */
function reasonNotToImport({ params, meta }: PrimitiveDefinition): string | undefined {
  if ([...params, ...meta].some(({ rule }) => rule !== undefined)) return "it has rules";
  if (writtenTexts(meta, "target-role")[0]?.toLowerCase() === "stopped")
    return "its target-role is Stopped";
  return undefined;
}

function knownNodes(
  list: string,
  nodes: ReadonlySet<string>,
  leaveOut: (name: string, why: string) => void,
): string[] {
  const names = list
    .split(/[\s,;]+/)
    .flatMap((name) => (name === "" ? [] : nodeNamed(name, nodes)));
  // An empty list would let the device fence any node.
  if (!names.some((name) => nodes.has(name))) return names;
  for (const name of names) if (!nodes.has(name)) leaveOut(name, "the CIB has no such node");
  return names.filter((name) => nodes.has(name));
}

function nodeNames(policy: PolicyDefinition): ReadonlySet<string> {
  const made = policy.resources.flatMap(primitivesIn).flatMap(nodesMadeBy);
  return new Set([...policy.nodes.map(({ name }) => name), ...made]);
}

/** Returns the remote or guest nodes that a resource defines. */
function nodesMadeBy({ id, agent, meta }: PrimitiveDefinition): string[] {
  const guest = writtenTexts(meta, "remote-node")[0];
  const isRemote = agent?.provider === "pacemaker" && agent.type === "remote";
  return [...(isRemote ? [id] : []), ...(guest === undefined ? [] : [guest])];
}

function setOption(
  options: Map<string, string>,
  name: string,
  value: string,
  leaveOut: (why: string) => void,
): void {
  const option = currentOption(DEVICE_OPTIONS, name, value);
  if (option === undefined) {
    leaveOut(
      DEVICE_OPTIONS.elsewhere?.[name] ??
        `devices do not support this option, or the value ${value}`,
    );
    return;
  }
  const before = options.get(option.name);
  if (before === undefined) options.set(option.name, option.value);
  else if (before !== option.value) leaveOut(`${option.name} is ${before} for all actions`);
}

/** Merges attribute sets. The first occurrence of a name wins. */
export function valuesOf(sets: readonly AttributeSet[]): Map<string, string> {
  return new Map([...sets].reverse().flatMap(({ values }) => [...values]));
}

/** Removes these primitives and all references to them. */
export function withoutResources(
  policy: PolicyDefinition,
  devices: ReadonlySet<string>,
): PolicyDefinition {
  const resources = policy.resources.flatMap((each) => withoutDevices(each, devices) ?? []);
  const left = new Set(resources.flatMap(idsIn));
  const gone = new Set(policy.resources.flatMap(idsIn).filter((id) => !left.has(id)));
  const inUse = resources.flatMap(primitivesIn).map(({ template }) => template);
  const templates = policy.templates.filter(
    ({ id, agent }) => agent?.class !== "stonith" || inUse.includes(id),
  );
  const tags = [...policy.tags].map(
    ([tag, members]) => [tag, members.filter((id) => !gone.has(id))] as const,
  );
  const full = tags.filter(([, members]) => members.length > 0);
  for (const [tag, members] of tags) if (members.length === 0) gone.add(tag);
  for (const { id } of policy.templates)
    if (!templates.some((each) => each.id === id)) gone.add(id);
  const constraints = policy.constraints.flatMap((each) => withoutGone(each, gone) ?? []);
  return { ...policy, resources, templates, tags: new Map(full), constraints };
}

function withoutDevices(
  resource: ResourceDefinition,
  devices: ReadonlySet<string>,
): ResourceDefinition | undefined {
  switch (resource.kind) {
    case "primitive":
      return devices.has(resource.id) ? undefined : resource;
    case "group": {
      const members = resource.members.filter(({ id }) => !devices.has(id));
      return members.length === 0 ? undefined : { ...resource, members };
    }
    case "clone": {
      const child = withoutDevices(resource.child, devices);
      if (child?.kind !== "primitive" && child?.kind !== "group") return undefined;
      return { ...resource, child };
    }
    case "bundle":
      return resource;
  }
}

function idsIn(resource: ResourceDefinition): string[] {
  if (resource.kind === "primitive") return [resource.id];
  if (resource.kind === "group") return [resource.id, ...resource.members.flatMap(idsIn)];
  return [resource.id, ...(resource.child === undefined ? [] : idsIn(resource.child))];
}

/**
 * Drops removed resources from a constraint. Devices need no placement, since any node can use
 * them.
 */
function withoutGone(constraint: Constraint, gone: ReadonlySet<string>): Constraint | undefined {
  if (namesIn(constraint).some((name) => name !== undefined && gone.has(name))) return undefined;
  if (constraint.sets === undefined) return constraint;
  const sets: ResourceSet[] = constraint.sets
    .map((set) => ({ ...set, members: set.members.filter((id) => !gone.has(id)) }))
    .filter(({ members }) => members.length > 0);
  return sets.length === 0 ? undefined : { ...constraint, sets };
}

function namesIn(constraint: Constraint): readonly (string | undefined)[] {
  switch (constraint.kind) {
    case "colocation":
      return [constraint.resource, constraint.with];
    case "order":
      return [constraint.first, constraint.then];
    default:
      return [constraint.resource];
  }
}
