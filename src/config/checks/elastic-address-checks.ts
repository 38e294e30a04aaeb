import type { Constraint } from "../../model/definition/policy-definition.ts";
import { isProviderAddress } from "../../model/definition/provider-address.ts";
import { INFINITY_SCORE } from "../../model/definition/score.ts";
import { InheritedParams } from "../resources/inherited-params.ts";
import type { ResourceSource } from "../resources/resource-source.ts";
import type { LoadContext } from "../values/load-context.ts";

interface Sections {
  readonly resources: readonly ResourceSource[];
  readonly templates: readonly ResourceSource[];
  readonly constraints: readonly Constraint[];
}

/**
 * EC2's AssociateAddress binds an elastic address to the primary private address of its target, and
 * removes the one that was there. Two resources on one target would take it from each other at every monitor.
 */
export function checkElasticAddresses({ report }: LoadContext, sections: Sections): void {
  const params = new InheritedParams(sections.resources, sections.templates);
  const users = new Map<string, readonly string[]>();
  for (const source of sections.resources) {
    if (source.kind !== "primitive" || !isProviderAddress(params.agentOf(source))) continue;
    if (params.valuesOf(source, "kind")[0]?.text !== "aws-elastic") continue;
    const { id, span } = source;
    const written = params.valuesOf(source, "targets");
    const targets = written.flatMap(({ text }) => text.match(/(?<==)[^\s,]+/g) ?? []);
    const clash = targets
      .flatMap((target) => (users.get(target) ?? []).map((other) => ({ target, other })))
      .find(({ other }) => !areKeptApart(sections, id, other));
    for (const target of targets) users.set(target, [...(users.get(target) ?? []), id]);
    if (clash === undefined) continue;
    report.mistake(
      "BAD_PARAM",
      span,
      `the elastic addresses ${clash.other} and ${id} would evict each other from ${clash.target}`,
      "give each its own network interface in targets, or colocate them with the score -INFINITY",
    );
  }
}

function areKeptApart({ resources, constraints }: Sections, ...ids: readonly string[]): boolean {
  const groupOf = (id: string | undefined): string | undefined =>
    resources.find((each) => each.kind === "group" && each.members.some(({ text }) => text === id))
      ?.id ?? id;
  const [one, other] = ids.map(groupOf);
  return constraints.some((each) => {
    if (each.kind !== "colocation" || each.score !== -INFINITY_SCORE) return false;
    const named = each.sets?.flatMap(({ members }) => members) ?? [each.resource, each.with];
    const parted = named.map(groupOf);
    return one !== other && parted.includes(one) && parted.includes(other);
  });
}
