import type { LocationConstraint } from "../../model/definition/policy-definition.ts";
import type { Rule } from "../../model/definition/rule.ts";
import { INFINITY_SCORE, type Score } from "../../model/definition/score.ts";
import {
  type ServiceSettings,
  serviceAttribute,
} from "../../model/definition/service-definition.ts";
import type { ResourceSource } from "../resources/resource-source.ts";

/*
 * Each node reports the number or total weight of the servers that it reaches. An address prefers a
 * node that reaches the service's quorum, then one that reaches any server. These scores exceed
 * typical preferences and stickiness but stay below INFINITY, so a manual move wins. A node that has
 * not reported yet is assumed to reach all servers, but does not take the address from a node that
 * has reported (`isNotReady` in the policy engine).
 */
const ENOUGH: Score = 400_000;
const ANY: Score = 100_000;

/**
 * The limit for the scores of all services together. Scores add up when addresses are shared or
 * colocated, and a sum of INFINITY would override all other preferences.
 */
const SUM_MAX: Score = 900_000;

/** Builds the constraints that place each address on a node that reaches its servers. */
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
