/* The scores that sites add. They are small, so that any preference in the definition outweighs them. */
import type { Score } from "../../model/definition/score.ts";
import type { Node, Resource } from "../state/entities.ts";
import { isAllowed } from "../state/nodes.ts";
import { primitivesOf, roleOf, topOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

const SAME_SITE: Score = 1;
/** Exceeds the default stickiness of an instance, so that a clone spreads again when a site returns. */
const SPREAD: Score = 2;

/**
 * Lets a primitive prefer the site where it runs or last ran. This follows the merging of colocation scores, or
 * the bonuses of its dependents would add up and move it.
 */
export function applySameSite(ws: WorkingSet, resource: Resource): void {
  if (ws.nodes[0]?.site === undefined || topOf(resource).variant === "clone") return;
  const site = homeOf(ws, [resource]);
  if (site !== undefined)
    favour(ws, resource, (node) => node.site === site, SAME_SITE, `stays at site ${site}`);
}

/** The bonus of a promotable clone's instance for being at the site of the last primary. */
export function promotionBonus(ws: WorkingSet, clone: Resource, { site }: Node): Score {
  if (site === undefined || clone.cloneConfig.promotedMax !== 1) return 0;
  const promoted = clone.children.filter((each) => roleOf(each, true) === ROLE.promoted);
  const home = homeOf(
    ws,
    promoted.flatMap((each) => primitivesOf(each)),
    primitivesOf(clone)[0],
  );
  return site === home ? SAME_SITE : 0;
}

/**
 * Lets an instance prefer the sites with the fewest instances so far. Each instance thus gets the same bonus, and
 * the resources that are colocated with the clone prefer none of them.
 */
export function applySpread(ws: WorkingSet, instance: Resource): void {
  const clone = instance.parent;
  const [first] = primitivesOf(instance);
  if (clone?.variant !== "clone" || first === undefined) return;
  const placed = ws.nodes.filter(({ site }) => site !== undefined);
  const usable = placed.filter((node) => isAllowed(clone.assignment.allowed, node));
  // Every node gets an instance anyway.
  if (clone.cloneConfig.max >= usable.length) return;
  const counts = new Map<string | undefined, number>();
  for (const { site, index } of placed)
    counts.set(site, (counts.get(site) ?? 0) + (clone.assignment.counts?.[index] ?? 0));
  const free = usable.filter((node) => isAllowed(first.assignment.allowed, node));
  const fewest = Math.min(...free.map(({ site }) => counts.get(site)!));
  favour(ws, first, ({ site }) => counts.get(site) === fewest, SPREAD, "spread over sites");
}

function homeOf(
  ws: WorkingSet,
  active: readonly Resource[],
  recorded = active[0],
): string | undefined {
  const [site, ...others] = new Set(
    active.flatMap(({ found }) => found.runningOn.map((node) => node.site)),
  );
  // After a split, the copy to keep is chosen by other rules.
  if (others.length > 0) return undefined;
  return site ?? ws.definition.lastSites?.get(recorded?.baseId ?? "");
}

/** A node with a negative score stays forbidden. */
function favour(
  ws: WorkingSet,
  { assignment: { allowed } }: Resource,
  isFavoured: (node: Node) => boolean,
  score: Score,
  source: string,
): void {
  for (const node of ws.nodes)
    if (isFavoured(node) && isAllowed(allowed, node)) allowed.add(node.index, score, source);
}
