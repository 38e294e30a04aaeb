import { parseBoolean } from "../../core/written-boolean.ts";
import { formatAgentName } from "../agents/agent-name.ts";
import type { AgentName, ResourceDefinition } from "../definition/policy-definition.ts";
import {
  type ResolvedResource,
  type ResourceSections,
  resolvedResources,
} from "../definition/resolved-resources.ts";
import { listedAddresses } from "../definition/vip-addresses.ts";

/** The properties by which a resource is recognized under another name or agent. */
export interface ResourceTraits {
  readonly id: string;
  readonly kind: ResourceDefinition["kind"];
  /** Empty unless the resource is a primitive. */
  readonly agent: string;
  /** Includes the parameters of its template and its parents. */
  readonly params: ReadonlyMap<string, string>;
  /** Equal for the same agent and parameters, including those under rules. */
  readonly fingerprint: string;
  /** The IP addresses that its parameters name, without prefix lengths. */
  readonly addresses: readonly string[];
  /** Each value that could name an address, a path or a unit. */
  readonly clues: ReadonlySet<string>;
  /** The clues that no other primitive of its definition has. The name of an interface is rarely among them. */
  readonly ownClues: readonly string[];
  readonly parent: string | undefined;
  readonly top: string;
  readonly primitives: readonly string[];
}

type Pairs = readonly (readonly [name: string, value: string])[];

const ADDRESS_PARAMS: readonly string[] = ["ip", "ipv6addr", "address"];

const KNOWN = new WeakMap<ResourceSections, ReadonlyMap<string, ResourceTraits>>();

/** All resources by id, each before its members. */
export function resourceTraits(policy: ResourceSections): ReadonlyMap<string, ResourceTraits> {
  const known = KNOWN.get(policy);
  if (known !== undefined) return known;
  const resources = [...resolvedResources(policy).values()].map(traitsOf);
  const users = new Map<string, number>();
  for (const { clues } of resources.filter(({ kind }) => kind === "primitive"))
    for (const clue of clues) users.set(clue, (users.get(clue) ?? 0) + 1);
  const all = new Map(
    resources.map((each) => {
      const ownClues = [...each.clues].filter((clue) => users.get(clue) === 1);
      return [each.id, { ...each, ownClues }];
    }),
  );
  KNOWN.set(policy, all);
  return all;
}

/** The traits of a primitive of which only the agent is known. */
export function agentTraits(id: string, agent: AgentName): ResourceTraits {
  return {
    ...{ id, kind: "primitive", agent: formatAgentName(agent), params: new Map() },
    ...{ fingerprint: id, addresses: [], clues: new Set(), ownClues: [] },
    ...{ parent: undefined, top: id, primitives: [id] },
  };
}

function traitsOf(resource: ResolvedResource): Omit<ResourceTraits, "ownClues"> {
  const { id, written, parent, top } = resource;
  const agent = resource.agent === undefined ? "" : formatAgentName(resource.agent);
  const pairs = paramsOf(resource);
  const addresses = addressesIn(pairs);
  // The agent counts too, since its defaults may name the thing.
  const values = [resource.agent?.type ?? "", ...pairs.map(([, value]) => value)];
  return {
    ...{ id, kind: written.kind, agent, params: new Map(pairs), addresses },
    fingerprint: JSON.stringify([agent, pairs.toSorted()]),
    clues: new Set([...values.flatMap(cluesIn), ...addresses.map((each) => `address ${each}`)]),
    parent: parent?.id,
    top: top.id,
    primitives: resource.primitives.map((each) => each.id),
  };
}

/** The parameters of all sets, whatever their rules. Those of the resource itself come last. */
function paramsOf({ written, template, parent }: ResolvedResource): Pairs {
  const sets = [...written.params, ...(template?.params ?? [])].reverse();
  return [...(parent ? paramsOf(parent) : []), ...sets.flatMap(({ values }) => [...values])];
}

function addressesIn(pairs: Pairs): string[] {
  return pairs
    .flatMap(([name, value]) => (ADDRESS_PARAMS.includes(name) ? listedAddresses(value) : []))
    .map((word) => word.replace(/\/\d+$/, "").toLowerCase());
}

function cluesIn(value: string): string[] {
  if (/^\d{0,2}$/.test(value) || parseBoolean(value) !== undefined) return [];
  return [value.replace(/^([\da-f.:]+)\/\d+$/i, "$1").replace(/(\/|\.service)$/, "")];
}
