import { CLUSTER_OPTIONS } from "../../config/values/cluster-options.ts";
import { FORMER_OPTIONS } from "../../model/definition/former-options.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { SITE_ATTRIBUTE } from "../../model/definition/node-sites.ts";
import type {
  PolicyDefinition,
  ResourceDefinition,
} from "../../model/definition/policy-definition.ts";
import { optionsOf } from "../../model/definition/resolved-resources.ts";
import type { AttributeSet } from "../../model/definition/rule.ts";
import type {
  AttributeRequest,
  ControlFailure,
  ControlReply,
  SettingRequest,
} from "../../model/reports/control.ts";
import { fail, ok } from "../contracts/replies.ts";
import { chainTo } from "../state/failure-reports.ts";

/** Reads a value from the definition and its overrides. This needs no DC, since agents also ask while they stop. */
export function readSetting(
  policy: PolicyDefinition,
  request: SettingRequest,
  site?: string,
): ControlReply {
  const { section, name, resource = "" } = request;
  if (section === "properties") return lookUp([policy.properties], FORMER_OPTIONS[name] ?? name);
  const chain = chainTo(policy.resources, resourceIdOf(resource)).reverse();
  if (chain.length === 0) return fail("UNKNOWN_RESOURCE", `there is no resource ${resource}`);
  const setsOf = (each: ResourceDefinition): readonly AttributeSet[] => {
    if (each.kind !== "primitive") return section === "utilization" ? [] : each[section];
    const template = policy.templates.find(({ id }) => id === each.template);
    return [...(template?.[section] ?? []), ...each[section]];
  };
  const levels =
    section === "meta" ? optionsOf(policy, resource).sets.map((set) => [set]) : chain.map(setsOf);
  return lookUp(
    levels.map((sets) => sets.flatMap((set) => atSite(set, site))),
    name,
  );
}

/** Decides a rule that only names a site. */
function atSite(set: AttributeSet, site: string | undefined): AttributeSet[] {
  const { rule, ...plain } = set;
  const [only, ...more] = rule?.conditions ?? [];
  const isOfSite =
    only !== undefined &&
    "attribute" in only &&
    only.attribute === SITE_ATTRIBUTE &&
    only.operation === "eq";
  if (!isOfSite || more.length > 0) return [set];
  return only.value === site ? [plain] : [];
}

/** The first level that has the name decides; within it, the highest score and then the later set. */
function lookUp(levels: readonly (readonly AttributeSet[])[], name: string): ControlReply {
  const found = levels
    .flatMap((sets) => sets.toReversed().sort((a, b) => b.score - a.score))
    .find(({ values }) => values.has(name));
  if (found?.rule !== undefined)
    return fail("UNSUPPORTED", `the value of ${name} depends on a rule`);
  return ok({ value: found?.values.get(name) ?? null });
}

/** A cluster attribute with the name of an option would be stored, but have no effect. */
export function refuseOptionChange({
  scope,
  action,
  name,
}: AttributeRequest): ControlFailure | undefined {
  if (scope !== "cluster" || action === "get" || name === "last-lrm-refresh") return undefined;
  if (!Object.hasOwn(CLUSTER_OPTIONS.kinds, FORMER_OPTIONS[name] ?? name)) return undefined;
  return fail("UNSUPPORTED", `the cluster option ${name} is changed in cluster.yaml only`);
}
