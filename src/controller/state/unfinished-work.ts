import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { NodeScore, Placement, Plan } from "../../model/reports/plan.ts";
import type { Undone } from "../../model/reports/timeline-fact.ts";
import { metaValue } from "./failure-reports.ts";

/** Lists the resources that a plan leaves blocked, unplaced, or waiting (for quorum, for example). */
export function leftUndone(plan: Plan, policy: PolicyDefinition): Undone[] {
  const left = new Map<string, Undone>();
  const add = (undone: Undone) => left.set(JSON.stringify(undone), undone);
  const spare = spareInstances(plan);
  for (const [resource, placements] of placementsByPrimitive(plan)) {
    const isWanted = metaValue(policy, resource, "target-role")?.toLowerCase() !== "stopped";
    for (const placement of placements) {
      if (placement.orphan) continue;
      if (placement.blocked) add({ code: "BLOCKED", resource });
      else if (placement.managed && isWanted && isNowhere(placement) && !spare.has(placement)) {
        add({ code: "NOT_RUNNING", resource });
      }
    }
  }
  for (const { resource, action, reason, blocked } of plan.summary) {
    if (blocked !== true || resource === undefined) continue;
    const id = resourceIdOf(resource);
    if ([...left.values()].some((undone) => "resource" in undone && undone.resource === id))
      continue;
    add({ code: "WAITING", resource, action, ...(reason === undefined ? {} : { reason }) });
  }
  return [...left.values()];
}

function isNowhere({ current, next }: Placement): boolean {
  return next.nodes.length === 0 && current.nodes.length === 0;
}

/** Every primitive with its instances; in the order of the plan. */
export function placementsByPrimitive(plan: Plan | undefined): Map<string, Placement[]> {
  const placed = new Map<string, Placement[]>();
  for (const placement of plan?.placements ?? []) {
    const id = resourceIdOf(placement.resource);
    const known = placed.get(id);
    if (known === undefined) placed.set(id, [placement]);
    else known.push(placement);
  }
  return placed;
}

/**
 * The clone instances that are unplaced only because there are too few nodes. An instance is not
 * spare if a failure keeps it from a node, or if other members of its cloned group run.
 */
export function spareInstances(plan: Plan | undefined): ReadonlySet<Placement> {
  const instances = [...placementsByPrimitive(plan).values()].filter(({ length }) => length > 1);
  const clones = groupedBy(
    instances.flat().filter(({ orphan }) => !orphan),
    ({ collective, resource }) => collective ?? resource,
  );
  return new Set(clones.flatMap(spareOf));
}

function spareOf(clone: readonly Placement[]): Placement[] {
  const placed = clone.flatMap(({ next }) => next.nodes);
  if (placed.length === 0) return [];
  const idle = groupedBy(clone, ({ group, resource }) => group ?? resource).filter((parts) =>
    parts.every(({ next }) => next.nodes.length === 0),
  );
  const failures = idle.flat().flatMap(({ scores }) => scores.filter(isFailure));
  const failedOn = new Set(failures.map(({ node }) => node));
  for (const node of placed) failedOn.delete(node);
  return idle.slice(failedOn.size).flat();
}

function groupedBy(
  placements: readonly Placement[],
  keyOf: (placement: Placement) => string,
): Placement[][] {
  const groups = new Map<string, Placement[]>();
  for (const placement of placements) {
    const key = keyOf(placement);
    const known = groups.get(key);
    if (known === undefined) groups.set(key, [placement]);
    else known.push(placement);
  }
  return [...groups.values()];
}

/** Score components are present only in plans made with `explain`. */
function isFailure({ parts }: NodeScore): boolean {
  return parts.some(({ cause }) => cause?.code === "FAILED");
}
