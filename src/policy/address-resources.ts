import type { Millis, WallTime } from "../core/units.ts";
import { parseBoolean } from "../core/written-boolean.ts";
import { parseDuration } from "../core/written-duration.ts";
import { JOINED } from "../model/cluster/cluster-status.ts";
import type {
  AgentName,
  PolicyDefinition,
  ResourceDefinition,
} from "../model/definition/policy-definition.ts";
import { addressAndZone, listedAddresses } from "../model/definition/vip-addresses.ts";
import { followersOfInterfaceMakers } from "./interface-makers.ts";
import type { Resource } from "./state/entities.ts";
import { topOf } from "./state/resource-state.ts";
import { finish } from "./state/work.ts";
import { WorkingSet } from "./state/working-set.ts";
import { unpack } from "./unpack/unpack.ts";

/** An address resource, with its parameters evaluated for one node. */
export interface AddressResource {
  /** The id of the primitive in the definition. */
  readonly id: string;
  /** The first address as written, without its prefix length. */
  readonly address: string;
  /** The remaining addresses, if the resource has several. */
  readonly others?: readonly string[];
  /** The configured interface; undefined if the agent selects one. */
  readonly nic: string | undefined;
  /** The address is on a macvlan interface on top of `nic`. */
  readonly hasVirtualMac?: boolean;
  /** The agent considers only directly connected networks. */
  readonly onLinkOnly: boolean;
  /** A node whose link is down should not hold the address. */
  readonly needsLink: boolean;
  /** The cluster may act on it here. */
  readonly isManaged: boolean;
  /** The address is grouped with something other than addresses, or appears in a colocation. */
  readonly hasCompany: boolean;
  /** A resource that starts before it may create its interface. */
  readonly followsInterfaceMaker?: boolean;
  /** An address outside a clone: it has a single holder, which refreshes it and defends it against other hosts. */
  readonly isDefended?: boolean;
  /** The parameter `announce_interval`, if it is set. */
  readonly announceMs?: Millis | undefined;
}

/** The address agents whose parameters this module understands. */
const ADDRESS_AGENTS = ["ocf:paceline:vip", "ocf:heartbeat:IPaddr2", "ocf:heartbeat:IPaddr"];

const ANNOUNCE_MIN_MS: Millis = 1_000;

function isAddressAgent(agent: AgentName | undefined): boolean {
  return ADDRESS_AGENTS.includes(`${agent?.class}:${agent?.provider}:${agent?.type}`);
}

/** Returns the address resources as evaluated for the node `self`, sorted by id. */
export function addressResources(policy: PolicyDefinition, self: string): AddressResource[] {
  if (!mayHaveAddresses(policy)) return [];
  const ws = new WorkingSet(policy, aloneIn(self), 0);
  finish(unpack(ws));
  const node = ws.nodeByName.get(self);
  if (node === undefined) return [];
  const followers = followersOfInterfaceMakers(ws);
  const found = new Map<string, AddressResource>();
  for (const resource of ws.resourceById.values()) {
    if (!isAddressAgent(resource.config.agent) || found.has(resource.baseId)) continue;
    const params = ws.services.paramsOn(resource, node);
    const isManaged = resource.managed && !node.maintenance;
    const read = readAddress(resource, params, isManaged, hasCompany(ws, resource));
    if (read !== undefined)
      found.set(read.id, { ...read, followsInterfaceMaker: followers.has(read.id) });
  }
  return [...found.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

/** The ids of the resources that the node `self` must stop when it has no quorum. */
export function resourcesNeedingQuorum(
  policy: PolicyDefinition,
  self: string,
  wall: WallTime,
): Set<string> {
  const ws = new WorkingSet(policy, aloneIn(self), Math.floor(wall / 1_000));
  finish(unpack(ws));
  const continues = ["ignore", "freeze"].includes(ws.options.noQuorumPolicy);
  if (continues || ws.nodeByName.get(self)?.maintenance) return new Set();
  const bound = [...ws.resourceById.values()].filter(
    ({ config, managed }) => managed && (config.needsQuorum || config.needsFencing),
  );
  return new Set(bound.map(({ baseId }) => baseId));
}

function readAddress(
  resource: Resource,
  params: ReadonlyMap<string, string>,
  isManaged: boolean,
  company: boolean,
): AddressResource | undefined {
  const isOurs = resource.config.agent?.provider === "paceline";
  const ip = params.get("ip") ?? "";
  const words = isOurs ? listedAddresses(ip) : [ip.trim()];
  const addresses = words.map((word) => addressAndZone(word).address);
  const [address = "", ...others] = addresses;
  if (address === "") return undefined;
  // fe80::1%eth0/64 names the interface, too.
  const { zone } = addressAndZone(words[0]!);
  // `eth0:1` is the old alias notation; both agents treat it as a label.
  const nic = (params.get("nic") || zone)?.trim().split(":")[0];
  const announceMs = parseDuration(params.get("announce_interval") ?? "");
  const check = params.get(isOurs ? "link_check" : "check_link_status");
  return {
    id: resource.baseId,
    address,
    ...(others.length === 0 ? {} : { others }),
    nic: nic === "" ? undefined : nic,
    ...(isOurs && params.get("virtual_mac") ? { hasVirtualMac: true } : {}),
    onLinkOnly: !isOurs,
    needsLink: parseBoolean(check) !== false,
    isManaged,
    hasCompany: company,
    isDefended: topOf(resource).variant !== "clone",
    announceMs: announceMs && Math.max(ANNOUNCE_MIN_MS, announceMs),
  };
}

/** A cheap test that avoids unpacking a definition without addresses. */
function mayHaveAddresses(policy: PolicyDefinition): boolean {
  const has = (resource: ResourceDefinition): boolean => {
    if (resource.kind === "primitive") return isAddressAgent(resource.agent);
    if (resource.kind === "group") return resource.members.some(has);
    return resource.child !== undefined && has(resource.child);
  };
  return [...policy.resources, ...policy.templates].some(has);
}

function hasCompany(ws: WorkingSet, address: Resource): boolean {
  let top = address;
  while (top.parent !== undefined) top = top.parent;
  const inTree = (each: Resource): boolean =>
    each.variant === "primitive" ? !isAddressAgent(each.config.agent) : each.children.some(inTree);
  if (inTree(top)) return true;
  const names = new Set([address.baseId, top.baseId]);
  const isNamed = (id: string | undefined) => id !== undefined && names.has(id.split(":")[0]!);
  return ws.definition.constraints.some(
    (each) =>
      each.kind === "colocation" &&
      (isNamed(each.resource) ||
        isNamed(each.with) ||
        each.sets?.some((set) => set.members.some(isNamed)) === true),
  );
}

/** Returns a status in which `self` is the only node. */
function aloneIn(self: string): WorkingSet["status"] {
  const node = {
    name: self,
    ...JOINED,
    attributes: new Map<string, string>(),
    history: [],
  } as const;
  return { quorate: true, dcNode: self, nodes: [node], tickets: [] };
}
