import { loadDefinition } from "../../config/load-definition.ts";
import type { Cib, DefinitionVersion } from "../../model/cluster/cib.ts";
import type { EarlierPolicy, PolicyDefinition } from "../../model/definition/policy-definition.ts";

/** Beyond the newest few, definitions are searched only up to this much text, because parsing delays the plan. */
const ALWAYS_SEARCHED = 5;
const SEARCHED_BYTES = 512 * 1024;

const parsed = new WeakMap<DefinitionVersion, PolicyDefinition | undefined>();

/** The committed definitions before the one with `text`, which may be a proposal. They are parsed on demand. */
export function earlierPolicies(cib: Cib, text: string): () => Iterable<EarlierPolicy> {
  const versions = [...cib.history, ...(cib.definition ? [cib.definition] : [])].reverse();
  const known = new Map<DefinitionVersion, EarlierPolicy>();
  return function* (): Generator<EarlierPolicy> {
    let bytes = 0;
    for (const [index, version] of versions.entries()) {
      bytes += version.text.length;
      if (index > ALWAYS_SEARCHED && bytes > SEARCHED_BYTES) return;
      const policy = index === 0 && version.text === text ? undefined : policyOf(version);
      if (policy === undefined) continue;
      const replacedAt = versions[index - 1]?.at ?? Number.POSITIVE_INFINITY;
      if (!known.has(version)) known.set(version, { policy, replacedAt });
      yield known.get(version)!;
    }
  };
}

function policyOf(version: DefinitionVersion): PolicyDefinition | undefined {
  if (!parsed.has(version))
    parsed.set(version, loadDefinition(version.text, { inForce: true }).definition?.policy);
  return parsed.get(version);
}
