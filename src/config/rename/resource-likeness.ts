import { formatAgentName } from "../../model/agents/agent-name.ts";
import {
  type PolicyDefinition,
  primitivesIn,
  type ResourceDefinition,
} from "../../model/definition/policy-definition.ts";

/** The properties by which a resource is recognized under another name. */
export interface ResourceTraits {
  readonly id: string;
  readonly kind: ResourceDefinition["kind"];
  /** Empty unless the resource is a primitive. */
  readonly agent: string;
  /** Includes the parameters of its template and its parents. */
  readonly params: ReadonlyMap<string, string>;
  /** Equal for primitives with the same agent and parameters. */
  readonly identity: string;
  /** Equal for resources with the same description, options and operations. */
  readonly settings: string;
  readonly parent: string | undefined;
  /** Its position within its parents, without their names. */
  readonly position: string;
  readonly primitives: readonly string[];
}

/** The parameters by which common agents select the address, device or data that they manage. */
const IDENTIFYING = new Set([
  ...["ip", "ipv6addr", "address", "destination", "port", "name", "state", "command"],
  ...["device", "directory", "drbd_resource", "vgname", "volgrpname"],
  ...["config", "configfile", "config_file", "data_directory", "datadir", "pgdata"],
]);
const SMALL_EDIT_PARAMS = 2;

/** All resources by id, each before its members. */
export function resourceTraits(policy: PolicyDefinition): Map<string, ResourceTraits> {
  const all = new Map<string, ResourceTraits>();
  const add = (resource: ResourceDefinition, place: string, parent?: ResourceTraits): void => {
    const own = resource.kind === "primitive" ? resource : undefined;
    const template = policy.templates.find(({ id }) => id === own?.template);
    const name = own?.agent ?? template?.agent;
    const agent = name === undefined ? "" : formatAgentName(name);
    const sets = [...resource.params, ...(template?.params ?? [])].reverse();
    const params = new Map([...(parent?.params ?? []), ...sets.flatMap((set) => [...set.values])]);
    const traits: ResourceTraits = {
      ...{ id: resource.id, kind: resource.kind, agent, params, parent: parent?.id },
      identity: withoutIds([agent, params]),
      settings: withoutIds([resource.description, resource.meta, own?.operations]),
      position: (parent?.position ?? "") + place,
      primitives: primitivesIn(resource).map(({ id }) => id),
    };
    all.set(resource.id, traits);
    if (resource.kind === "group") {
      for (const [index, member] of resource.members.entries()) add(member, `/${index}`, traits);
    } else if (resource.kind !== "primitive" && resource.child) add(resource.child, "/", traits);
  };
  for (const resource of policy.resources) add(resource, "");
  return all;
}

function withoutIds(value: unknown): string {
  return JSON.stringify(value, (key: string, each: unknown) => {
    if (key === "id") return undefined;
    return each instanceof Map ? [...each].sort() : each;
  });
}

/**
 * Compares what two primitives manage: `same` after at most a small edit, `unknown` if the definition does not
 * tell, `replacement` for another object of the same agent or the same object under another agent.
 */
export function likeness(
  a: ResourceTraits,
  b: ResourceTraits,
): "same" | "unknown" | "replacement" | "unrelated" {
  const names = [...new Set([...a.params.keys(), ...b.params.keys()])];
  const equal = names.filter((name) => comparable(a, name) === comparable(b, name));
  const identifies = (name: string): boolean => IDENTIFYING.has(name);
  if (a.agent !== b.agent) return equal.some(identifies) ? "replacement" : "unrelated";
  const edited = names.filter((name) => !equal.includes(name));
  const changed = edited.filter((name) => a.params.has(name) && b.params.has(name));
  if (changed.some(identifies)) return equal.some(identifies) ? "unknown" : "replacement";
  if (edited.some(identifies) || edited.length > SMALL_EDIT_PARAMS) return "unknown";
  if (!shareNode(a, b)) return "unknown";
  // Any parameter of a foreign agent may be the identifying one.
  return a.agent.startsWith("ocf:paceline:") || changed.length <= equal.length ? "same" : "unknown";
}

function comparable({ params }: ResourceTraits, name: string): string | undefined {
  return name === "ip" ? params.get(name)?.replace(/\/\d+/g, "") : params.get(name);
}

/** Databases on different nodes may have the same directory. */
function shareNode(a: ResourceTraits, b: ResourceTraits): boolean {
  const [these, those] = [a, b].map(({ params }) => params.get("nodes")?.split(" "));
  return these === undefined || those === undefined || these.some((node) => those.includes(node));
}
