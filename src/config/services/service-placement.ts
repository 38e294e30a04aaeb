import type { LocationConstraint } from "../../model/definition/policy-definition.ts";
import type { Rule } from "../../model/definition/rule.ts";
import { INFINITY_SCORE, type Score } from "../../model/definition/score.ts";
import {
  type ServiceSettings,
  serviceAttribute,
} from "../../model/definition/service-definition.ts";
import type { ResourceSource } from "../resources/resource-source.ts";

/*
 * Every node tells how many servers of a service it reaches, or their weight. The address goes to one that reaches enough of
 * them, else to one that reaches any. That is worth more than what people and stickiness say in numbers, and
 * less than INFINITY: a move by hand goes before. A node that has not reported yet counts as reaching all, but does not
 * take the address from one that has (`isNotReady` in the policy engine).
 */
const ENOUGH: Score = 400_000;
const ANY: Score = 100_000;

/**
 * Of all services together. They may share an address, or have theirs on one node by a colocation: with more than
 * INFINITY in sum, nothing else that is said of nodes would count.
 */
const SUM_MAX: Score = 900_000;

/** What the servers that a node reaches mean for the place of each address. */
export function placementsOf(
  services: readonly ServiceSettings[],
  resources: readonly ResourceSource[],
): LocationConstraint[] {
  const part = Math.min(1, SUM_MAX / (services.length * (ENOUGH + ANY)));
  return services.flatMap((each) => placementOf(each, resources, part));
}

function placementOf(
  { name, resource, quorum, quorumWeight, belowQuorum }: ServiceSettings,
  resources: readonly ResourceSource[],
  part: number,
): LocationConstraint[] {
  const id = serviceAttribute(name);
  const target = outermost(resource, resources);
  const common = {
    kind: "location",
    resource: target,
    setting: "service",
    readyAttribute: id,
  } as const;
  const what = quorumWeight === undefined ? "" : "weight of the ";
  const says = `${what}servers of ${name} that the node reaches`;
  const reach: LocationConstraint = {
    ...{ ...common, id, says, isBonus: true },
    rules: [
      reaches(`${id}-quorum`, id, quorum, Math.floor(ENOUGH * part)),
      reaches(`${id}-any`, id, 1, Math.floor(ANY * part)),
    ],
  };
  if (belowQuorum === "move") return [reach];
  const lacks = { kind: "attribute", id: `${id}-lacks-1`, attribute: id, operation: "lt" } as const;
  const rule: Rule = {
    id: `${id}-lacks`,
    booleanOp: "and",
    score: -INFINITY_SCORE,
    conditions: [{ ...lacks, value: String(quorum) }],
  };
  return [
    {
      ...common,
      id: `${id}-withdrawn`,
      says: `${says}: ${quorumWeight === undefined ? "fewer" : "less"} than ${quorum}`,
      rules: [rule],
    },
  ];
}

function reaches(id: string, attribute: string, count: number, score: Score): Rule {
  return {
    id,
    booleanOp: "or",
    score,
    conditions: [
      { kind: "attribute", id: `${id}-1`, attribute, operation: "not_defined" },
      { kind: "attribute", id: `${id}-2`, attribute, operation: "gte", value: String(count) },
    ],
  };
}

/** The group or clone that decides where a resource runs, or the resource itself. */
function outermost(id: string, resources: readonly ResourceSource[]): string {
  const group = resources.find(
    (each) => each.kind === "group" && each.members.some(({ text }) => text === id),
  );
  const child = group?.id ?? id;
  const clone = resources.find((each) => each.kind === "clone" && each.child.text === child);
  return clone?.id ?? child;
}
