import type { Millis } from "../core/units.ts";
import type { Definition } from "../model/definition/definition.ts";
import { configuredGraceMs, type GraceReason } from "../model/definition/grace-period.ts";
import { isHarmlessTwice } from "../model/definition/harmless-twice.ts";
import type { ResourceDefinition } from "../model/definition/policy-definition.ts";
import { resolvedResources } from "../model/definition/resolved-resources.ts";
import { operationLimits } from "./operation-limits.ts";
import { leavesOf, tiedFamilies } from "./resource-ties.ts";

/** Quick resources move as soon as their node is silent. All others wait until it is lost. */
export interface Quickness {
  /** The grace period that the definition calls for: 0 if nothing would wait for it. */
  readonly graceMs: Millis;
  /** The ids of the quick primitives. */
  readonly quick: ReadonlySet<string>;
  /** The other primitives by id. Those that are tied together have the same `family`. */
  readonly waiting: ReadonlyMap<string, { readonly why: GraceReason; readonly family: string }>;
}

const cache = new WeakMap<Definition, Quickness>();

export function quickness(definition: Definition): Quickness {
  const known = cache.get(definition);
  if (known !== undefined) return known;
  const quick = new Set<string>();
  const waiting = new Map<string, { why: GraceReason; family: string }>();
  for (const family of tiedFamilies(definition.policy, (each) =>
    runsEverywhere(definition, each),
  )) {
    const members = family.flatMap((top) => ownReasons(definition, top));
    const anchor = members.find(({ why }) => why !== undefined)?.id;
    for (const { id, why } of members) {
      if (anchor === undefined || acceptsRunningTwice(definition)) quick.add(id);
      else waiting.set(id, { why: why ?? { code: "TIED", to: anchor }, family: anchor });
    }
  }
  const isNeeded = waiting.size > 0 || definition.choices.fencingEnabled;
  const found = { graceMs: isNeeded ? configuredGraceMs(definition.policy) : 0, quick, waiting };
  cache.set(definition, found);
  return found;
}

/** With an arbiter or a disk, the losing side stops even under `ignore`. */
function acceptsRunningTwice({ choices, quorum }: Definition): boolean {
  const isDecided = quorum.arbiter !== undefined || quorum.disk !== undefined;
  return choices.noQuorumPolicy === "ignore" && !choices.fencingEnabled && !isDecided;
}

function ownReasons(
  definition: Definition,
  top: ResourceDefinition,
): { id: string; why: GraceReason | undefined }[] {
  const { policy, choices } = definition;
  if (top.kind === "bundle") return [{ id: top.id, why: { code: "EXCLUSIVE" } }];
  return leavesOf(top).map(({ id }) => {
    if (choices.fencingEnabled && operationLimits(policy).get(id)?.needsFencing !== false) {
      return { id, why: { code: "REQUIRES_FENCING" } };
    }
    return { id, why: isHarmlessTwice(policy, id) ? undefined : { code: "EXCLUSIVE" } };
  });
}

/** An anonymous clone with an instance for every node: none moves or changes role when a node is lost. */
function runsEverywhere({ policy, nodes }: Definition, resource: ResourceDefinition): boolean {
  if (resource.kind !== "clone") return false;
  const { isPromotable, isUniqueClone, options } = resolvedResources(policy).get(resource.id)!;
  if (isPromotable || isUniqueClone) return false;
  const workers = nodes.filter(({ role }) => role !== "witness").length;
  return options.possible("clone-max").every((max = workers) => max >= workers);
}
