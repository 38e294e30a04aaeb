import type { BlockRecord } from "../../cib/block-records.ts";
import type { WallTime } from "../../core/units.ts";
import { isSameAgent } from "../../model/agents/agent-name.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import { type Likeness, resembles } from "../../model/succession/resource-likeness.ts";
import {
  agentTraits,
  type ResourceTraits,
  resourceTraits,
} from "../../model/succession/resource-traits.ts";
import { configurationsOf } from "../../policy/configuration-keys.ts";
import { earlierPolicies } from "../definition/earlier-definitions.ts";

type Traits = ReadonlyMap<string, ResourceTraits>;

/** A resource that the block has covered, and that is no longer defined. */
interface Predecessor {
  readonly traits: ResourceTraits;
  readonly threshold: Likeness;
  /** The resources that were defined beside it, and therefore do not succeed it. */
  readonly beside?: Traits;
}

/**
 * Carries a block over to a definition. The block always covers the resource's own name. It also covers a new
 * resource that resembles a removed one, or that has the agent and parameters that failed, and any resource that
 * takes over what the failed configuration managed.
 */
export function coveringIn(
  policy: PolicyDefinition,
  block: BlockRecord,
  cib: Cib,
  now: WallTime,
): BlockRecord {
  const defined = configurationsOf(policy, now);
  const predecessors = predecessorsOf(block, (id) => !defined.has(id), cib);
  const unrelated = new Set(block.unrelated);
  const successors = [...defined].flatMap(([id, { agent, keys }]) => {
    if (unrelated.has(id)) return [];
    const isSuccessor = predecessors.some(({ traits, threshold, beside }) => {
      const next = resourceTraits(policy).get(id) ?? agentTraits(id, agent);
      return beside?.get(id)?.kind !== "primitive" && resembles(traits, next, threshold);
    });
    return isSuccessor || keys.some((key) => block.keys.includes(key)) ? id : [];
  });
  const heirs = heirsIn(policy, block, cib, now);
  const names = new Set([resourceIdOf(block.instance), ...block.covered, ...successors, ...heirs]);
  const covered = [...names].filter((id) => defined.has(id));
  const agent = defined.get(covered[0] ?? "")?.agent ?? block.agent;
  const others = [...defined].flatMap(([id, each]) =>
    agent && isSameAgent(each.agent, agent) && !names.has(id) ? id : [],
  );
  return { ...block, covered, agent, unrelated: others };
}

/**
 * Little evidence is needed for what the edit that removes a resource adds. Later additions must name its object.
 * The record has only the agent, so the parameters come from the stored definitions, as far as they reach.
 */
function predecessorsOf(
  { instance, covered, agent }: BlockRecord,
  isRemoved: (id: string) => boolean,
  cib: Cib,
): Predecessor[] {
  return [...new Set([resourceIdOf(instance), ...covered])].filter(isRemoved).flatMap((id) => {
    const isJustRemoved = covered.includes(id);
    const threshold = isJustRemoved ? "same-agent" : "shared-object";
    const beside = lastDefinitionWith(id, cib);
    const found: Predecessor[] = beside ? [{ traits: beside.get(id)!, threshold, beside }] : [];
    if (isJustRemoved && agent) found.push({ traits: agentTraits(id, agent), threshold });
    return found;
  });
}

function lastDefinitionWith(id: string, cib: Cib): Traits | undefined {
  // The committed definition is searched too, because the policy may be that of a proposal.
  for (const { policy } of earlierPolicies(cib, "")()) {
    const traits = resourceTraits(policy);
    if (traits.get(id)?.kind === "primitive") return traits;
  }
  return undefined;
}

/**
 * The primitives that have taken over the address, device or data of the failed configuration, since an edit changed
 * or removed it. They may be new, or have managed something else before.
 */
function heirsIn(policy: PolicyDefinition, block: BlockRecord, cib: Cib, now: WallTime): string[] {
  if (hasFailedConfiguration(policy, block, now)) return [];
  const id = resourceIdOf(block.instance);
  const current = resourceTraits(policy);
  const kept = current.get(id);
  return failedDefinitions(block, cib, now).flatMap((before) => {
    const failed = before.get(id)!;
    // A clue counts only if the resource has given it up. `predecessorsOf` judges those of a removed resource.
    const ownClues = failed.ownClues.filter((clue) => kept?.clues.has(clue) === false);
    return [...current.values()]
      .filter((next) => takesOver({ ...failed, ownClues }, before.get(next.id), next))
      .map((next) => next.id);
  });
}

/** `former` is what had the name of `next` beside the failed configuration. */
function takesOver(
  failed: ResourceTraits,
  former: ResourceTraits | undefined,
  next: ResourceTraits,
): boolean {
  if (next.kind !== "primitive" || next.fingerprint === former?.fingerprint) return false;
  if (resembles(failed, next, "shared-clue", { needsEvidence: true })) return true;
  const wasAlike = former?.kind === "primitive" && resembles(failed, former, "shared-object");
  return !wasAlike && resembles(failed, next, "shared-object");
}

/**
 * The last stored definition with the failed configuration. If the keys match none, as when the stop has parameters
 * of its own, any definition with the resource may be the one.
 */
function failedDefinitions(block: BlockRecord, cib: Cib, now: WallTime): Traits[] {
  const candidates: Traits[] = [];
  for (const { policy } of earlierPolicies(cib, "")()) {
    const traits = resourceTraits(policy);
    if (traits.get(resourceIdOf(block.instance))?.kind !== "primitive") continue;
    if (hasFailedConfiguration(policy, block, now)) return [traits];
    candidates.push(traits);
  }
  return candidates;
}

function hasFailedConfiguration(
  policy: PolicyDefinition,
  { instance, keys }: BlockRecord,
  now: WallTime,
): boolean {
  const defined = configurationsOf(policy, now).get(resourceIdOf(instance));
  return defined?.keys.some((key) => keys.includes(key)) === true;
}

/** The names under which an operator may know the block. */
export function namesOf({ instance, covered }: BlockRecord): string[] {
  return [instance, resourceIdOf(instance), ...covered];
}

/** The primitives that the status shows as blocked. */
export function reportedNames({ instance, covered }: BlockRecord): readonly string[] {
  return covered.length > 0 ? covered : [resourceIdOf(instance)];
}
