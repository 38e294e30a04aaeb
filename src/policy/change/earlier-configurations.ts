import { isSameAgent } from "../../model/agents/agent-name.ts";
import type {
  AgentName,
  EarlierPolicy,
  PolicyDefinition,
  PrimitiveDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { byPrecedence } from "../../model/definition/set-order.ts";
import { resourceTraits } from "../../model/succession/resource-traits.ts";
import { mergeSets, mergeValues } from "../rules/merge-sets.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { digestOf } from "../unpack/digests.ts";
import { ruleInput } from "../unpack/rule-input.ts";
import { expandTemplate } from "../unpack/templates.ts";

/** A primitive as one definition configures it. */
export interface Configuration {
  /** With its template and the parameters that it inherits. */
  readonly primitive: PrimitiveDefinition;
  readonly top: ResourceDefinition;
  /** Equal for the same agent and parameters. */
  readonly fingerprint: string;
}

/** The agent and parameter digest that a node has recorded for an instance. */
export interface RecordedConfiguration {
  readonly agent?: AgentName | undefined;
  readonly digest?: string | undefined;
}

const known = new WeakMap<PolicyDefinition, ReadonlyMap<string, Configuration>>();

/** The primitives of a definition, by id. */
export function configurationsIn(policy: PolicyDefinition): ReadonlyMap<string, Configuration> {
  const found =
    known.get(policy) ??
    new Map(
      policy.resources.flatMap((top) =>
        flattened(policy, top).map((primitive) => [
          primitive.id,
          { primitive, top, fingerprint: resourceTraits(policy).get(primitive.id)!.fingerprint },
        ]),
      ),
    );
  known.set(policy, found);
  return found;
}

function flattened(policy: PolicyDefinition, resource: ResourceDefinition): PrimitiveDefinition[] {
  if (resource.kind === "bundle") return [];
  if (resource.kind === "primitive") {
    const { template: _, ...expanded } = expandTemplate(policy, resource) ?? resource;
    return [expanded];
  }
  return (resource.kind === "group" ? resource.members : [resource.child])
    .flatMap((each) => flattened(policy, each))
    .map((each) => ({ ...each, params: [...resource.params, ...each.params] }));
}

/** Whether the configuration has these parameters under some outcome of its rules, with at most two that match. */
export function canYield(
  { primitive }: Configuration,
  { agent, digest }: RecordedConfiguration,
): boolean {
  if (agent && primitive.agent && !isSameAgent(agent, primitive.agent)) return false;
  const choices = [undefined, ...primitive.params.filter(({ rule }) => rule)];
  return choices.some((one, index) =>
    choices.slice(index).some((other) => {
      const params = new Map<string, string>();
      for (const set of byPrecedence(primitive.params, undefined)) {
        if (set.rule === undefined || set === one || set === other) mergeValues(params, set);
      }
      return digestOf(params) === digest;
    }),
  );
}

/**
 * Finds the last definition with the configuration that an instance was started with. Digests do not match if
 * parameters depend on the node or the operation. The result is then the last one with any other configuration
 * than the current.
 */
export function originOf(
  ws: WorkingSet,
  id: string,
  { agent, digest }: RecordedConfiguration,
): EarlierPolicy | undefined {
  const current = configurationsIn(ws.definition).get(id)?.fingerprint;
  let fallback: EarlierPolicy | undefined;
  for (const earlier of ws.definition.earlier?.() ?? []) {
    const { primitive, fingerprint } = configurationsIn(earlier.policy).get(id) ?? {};
    if (primitive?.agent === undefined || (agent && !isSameAgent(agent, primitive.agent))) continue;
    const params = new Map<string, string>();
    mergeSets(params, primitive.params, ruleInput(ws));
    if (digest === undefined || digestOf(params) === digest) return earlier;
    if (fingerprint !== current) fallback ??= earlier;
  }
  return fallback;
}

/** The definition that replaced `origin`. */
export function successorOf(ws: WorkingSet, origin: EarlierPolicy): PolicyDefinition {
  let next = ws.definition;
  for (const { policy } of ws.definition.earlier?.() ?? []) {
    if (policy === origin.policy) break;
    next = policy;
  }
  return next;
}
