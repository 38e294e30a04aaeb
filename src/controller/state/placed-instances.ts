import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeScore, Placement, Plan } from "../../model/reports/plan.ts";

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
