import type { WallTime } from "../../core/units.ts";
import { type ClusterStatus, JOINED } from "../../model/cluster/cluster-status.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Expression, Rule } from "../../model/definition/rule.ts";
import type { Score } from "../../model/definition/score.ts";
import type { NodeScore, Placement, Plan } from "../../model/reports/plan.ts";
import { plan } from "../make-plan.ts";
import { applyPlan } from "./apply-plan.ts";

/** A check whose failure moves no resource. */
export interface IdleCheck {
  readonly attribute: string;
  /** A resource that should have moved; absent if no score depends on the check. */
  readonly stays?: {
    readonly resource: string;
    readonly node: string;
    /** The score on `node` while the check fails. */
    readonly score: Score;
    /** The best other node. */
    readonly other?: NodeScore;
  };
}

/** Limits the resources in all simulated plans (one per node and check) to about a second of work. */
const PLANNED_MAX = 2_000;

/**
 * Finds checks that rules refer to but that cannot cause a failover. Starting from a healthy
 * cluster, fails each check on each node in turn and tests whether anything moves or stops.
 */
export function idleChecks(definition: PolicyDefinition, now: WallTime): IdleCheck[] {
  const { passedChecks = new Map<string, string>() } = definition;
  const asked = attributesIn(definition.constraints);
  const attributes = [...passedChecks.keys()].filter((name) => asked.has(name));
  const least = attributes.length * definition.resources.length;
  if (attributes.length === 0 || least > PLANNED_MAX) return [];
  const start = allWell(definition, passedChecks);
  // A single node cannot fail over.
  if (start.nodes.length < 2) return [];
  const first = plan(definition, start, now);
  const steady = applyPlan(definition, start, first, Math.floor(now / 1000));
  const busy = [...new Set(first.placements.flatMap(({ next }) => next.nodes))].sort();
  // The test is inconclusive if no resource runs.
  if (busy.length === 0 || least * busy.length > PLANNED_MAX) return [];
  const before = plan(definition, steady, now, { explain: true });
  return attributes.flatMap((attribute) => {
    let stays: IdleCheck["stays"];
    for (const node of busy) {
      const after = plan(definition, failing(steady, node, attribute), now, { explain: true });
      if (movesSomething(after)) return [];
      stays ??= whatStays(before, after, node);
    }
    return { attribute, ...(stays === undefined ? {} : { stays }) };
  });
}

function movesSomething({ summary, placements }: Plan): boolean {
  return summary.length > 0 || placements.some(({ failback }) => failback !== undefined);
}

function whatStays(before: Plan, after: Plan, node: string): IdleCheck["stays"] {
  const scoreOn = (placement: Placement | undefined) =>
    placement?.scores.find((each) => each.node === node)?.score;
  const concerned = after.placements.find((placement) => {
    const known = before.placements.find(({ resource }) => resource === placement.resource);
    return placement.next.nodes.includes(node) && scoreOn(placement) !== scoreOn(known);
  });
  const score = scoreOn(concerned);
  if (concerned === undefined || score === undefined) return undefined;
  const other = concerned.scores.find((each) => each.node !== node);
  return {
    resource: concerned.collective ?? concerned.resource,
    node,
    score,
    ...(other === undefined ? {} : { other }),
  };
}

export function allWell(
  { nodes }: PolicyDefinition,
  attributes: ReadonlyMap<string, string>,
): ClusterStatus {
  const members = nodes.filter(({ type }) => type === "member");
  return {
    quorate: true,
    nodes: members.map(({ name }) => ({
      name,
      ...JOINED,
      attributes,
      history: [],
    })),
    tickets: [],
  };
}

function failing(status: ClusterStatus, node: string, attribute: string): ClusterStatus {
  const nodes = status.nodes.map((each) =>
    each.name === node
      ? { ...each, attributes: new Map(each.attributes).set(attribute, "0") }
      : each,
  );
  return { ...status, nodes };
}

/** Returns the node attributes that location rules refer to. */
export function attributesIn(constraints: PolicyDefinition["constraints"]): ReadonlySet<string> {
  const found = new Set<string>();
  const add = (condition: Rule | Expression): void => {
    if ("conditions" in condition) for (const each of condition.conditions) add(each);
    else if (condition.kind === "attribute") found.add(condition.attribute);
  };
  for (const constraint of constraints) {
    if (constraint.kind !== "location") continue;
    for (const rule of constraint.rules) {
      add(rule);
      if (rule.scoreAttribute !== undefined) found.add(rule.scoreAttribute);
    }
  }
  return found;
}
