/**
 * Flags of an ordering "`first`, then `next`". One pair may be ordered for several reasons. The
 * flags decide whether one action makes the other required, whether an unrunnable action blocks the
 * other, and whether the ordering appears in the graph.
 */
export const ORDER = {
  none: 0,
  /** Orders the actions if both are in the graph, and has no other effect. */
  ordered: 1 << 0,
  /** Applies only if `first` is not part of a live migration. */
  ifFirstUnmigratable: 1 << 1,
  /** If `next` is required, so is `first`. */
  nextImpliesFirst: 1 << 2,
  /** If `first` is required, so is `next`. */
  firstImpliesNext: 1 << 3,
  /** Like `nextImpliesFirst`, but only if the resource of `next` is currently promoted. */
  promotedNextImpliesFirst: 1 << 4,
  /** `first` is in the graph only if `next` is migratable and runnable. */
  unmigratableNextBlocks: 1 << 5,
  /** If `first` is unrunnable, so is `next`. */
  unrunnableFirstBlocks: 1 << 6,
  /** If `first` is unrunnable, `next` becomes a real action instead of a pseudo-action. */
  nestedMigration: 1 << 7,
  /** Like `firstImpliesNext`, but only for instances on the node of `first` (unfencing). */
  firstImpliesNextOnNode: 1 << 8,
  /** Orders a stop before a start: if the start is required, so is the stop. */
  restart: 1 << 9,
  serialize: 1 << 10,
  /** Applies only if both actions are on the same node. */
  ifOnSameNode: 1 << 11,
  /** `first` belongs in the graph if `next` is required. */
  nextGraphsFirst: 1 << 12,
  /** `next` belongs in the graph if `first` is required. */
  firstGraphsNext: 1 << 13,
  asymmetric: 1 << 14,
  /** Utilization: applies only on the target node of `next`. */
  load: 1 << 15,
  /** `next` needs a minimum number of runnable predecessors. */
  minRunnable: 1 << 16,
  /** Anti-colocation: applies only if both actions are required and on the same node. */
  antiColocation: 1 << 17,
  /** An implicit ordering, which is allowed between a guest and the resources in it. */
  guestAllowed: 1 << 18,
  /** If `next` is required, `first` becomes optional. */
  nextCancelsFirst: 1 << 19,
  /** Probes a bundle connection after its container starts, unless the container is stopping. */
  nestedProbe: 1 << 20,
} as const;

/** Properties of an action, as bits, because clones and groups compute them from their members. */
export const ACT = {
  optional: 1 << 0,
  runnable: 1 << 1,
  /** A pseudo-action: a synchronization point in the graph that no node executes. */
  pseudo: 1 << 2,
  migratable: 1 << 3,
  /** In the graph even though optional. */
  always: 1 << 4,
  impliedByFencing: 1 << 5,
  /** Needs `requiredBefore` of the actions before it to be runnable. */
  requiresAny: 1 << 6,
  /** The DC can execute the action even if its node is offline. */
  onDc: 1 << 7,
  /** A recurring operation whose parameters have changed. */
  reschedule: 1 << 8,
  migrationAbort: 1 << 9,
  inGraph: 1 << 10,
  /** A probe that waits for stops, so that no stop can wait for it. */
  deferred: 1 << 11,
} as const;

/** The subject of a clone notification: `stop` before the operation, `stopped` after it. */
export interface Notification {
  readonly type: "pre" | "confirmed-pre" | "post" | "confirmed-post";
  readonly operation: string;
}

/** The most common slots, interned so that thousands of probes share one string. */
const SLOTS: ReadonlyMap<string, string> = new Map(
  ["monitor", "start", "stop", "promote", "demote", "notify", "running", "stopped"].map((task) => [
    task,
    `${task}_0`,
  ]),
);

export function slotOf(task: string, intervalMs: number): string {
  return (intervalMs === 0 ? SLOTS.get(task) : undefined) ?? `${task}_${intervalMs}`;
}
