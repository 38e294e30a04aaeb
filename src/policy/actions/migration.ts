import { ACT, ORDER } from "../state/action-flags.ts";
import { resourceAction } from "../state/action-index.ts";
import type { Node, Resource } from "../state/entities.ts";
import { addOrdering } from "../state/ordering.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { scheduleCleanup } from "./cleanup.ts";

/**
 * Live migration: migrate_to on the source, migrate_from on the target, then stop on the source.
 * The start on the target is a pseudo-action. If an ordering prevents migration, the migratable
 * flags are cleared and an ordinary move remains (Pacemaker Explained, "Migrating Resources").
 */

export function canMigrate(resource: Resource, current: Node | undefined): boolean {
  return (
    resource.config.allowMigrate &&
    resource.managed &&
    !resource.found.failed &&
    !resource.found.startPending &&
    current !== undefined &&
    !current.unclean &&
    resource.assignment.node !== undefined &&
    !resource.assignment.node.unclean
  );
}

/** Stops what an interrupted migration may have left on its source or target. */
export function abortDanglingMigration(ws: WorkingSet, resource: Resource, node: Node): void {
  resourceAction(ws, resource.task("stop"), node, false).set(ACT.migrationAbort);
  if (ws.options.removeAfterStop) scheduleCleanup(ws, resource, node, false);
}

export function createMigrationActions(ws: WorkingSet, resource: Resource, current: Node): void {
  const { config } = resource;
  const target = resource.assignment.node;
  if (!target) return;
  const partial = resource.found.partialMigrationTarget !== undefined;
  const start = resourceAction(ws, resource.task("start"), target, true);
  const stop = resourceAction(ws, resource.task("stop"), current, true);
  const meta = { migrate_source: current.name, migrate_target: target.name };
  const to = partial ? undefined : resourceAction(ws, resource.task("migrate_to"), current, true);
  const from = resourceAction(ws, resource.task("migrate_from"), target, true);
  start.set(ACT.migratable | ACT.pseudo);
  stop.set(ACT.migratable);
  from.set(ACT.migratable);
  from.meta = { ...from.meta, ...meta };
  const task = (first: string, next: string, flags: number): void =>
    addOrdering(ws, resource.task(first), resource.task(next), flags);
  if (to) {
    to.set(ACT.migratable);
    to.requiresFencing = config.needsFencing;
    to.meta = {
      ...to.meta,
      ...meta,
      ...(config.isRemoteConnection ? {} : { "record-pending": "true" }),
    };
    task("monitor", "migrate_to", ORDER.ordered);
    task("migrate_to", "migrate_from", ORDER.ordered | ORDER.unmigratableNextBlocks);
  } else {
    from.requiresFencing = config.needsFencing;
    task("monitor", "migrate_from", ORDER.ordered);
  }
  task("migrate_from", "stop", ORDER.ordered | ORDER.unmigratableNextBlocks);
  task(
    "migrate_from",
    "start",
    ORDER.ordered | ORDER.unmigratableNextBlocks | ORDER.nestedMigration,
  );
}
