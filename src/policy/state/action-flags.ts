/**
 * How an ordering "first then next" binds, as bits: one pair may be ordered for several reasons.
 * They decide three things: whether one action makes the other necessary, whether one that cannot
 * run blocks the other, and whether the order belongs in the graph at all.
 */
export const ORDER = {
  none: 0,
  /** Only the order, if both are in the graph. */
  ordered: 1 << 0,
  /** Only where the first is not part of a live migration. */
  ifFirstUnmigratable: 1 << 1,
  /** A necessary next makes the first necessary. */
  nextImpliesFirst: 1 << 2,
  /** A necessary first makes the next necessary. */
  firstImpliesNext: 1 << 3,
  /** As nextImpliesFirst, but only if the next's resource is promoted now. */
  promotedNextImpliesFirst: 1 << 4,
  /** The first is in the graph only if the next is migratable and can run. */
  unmigratableNextBlocks: 1 << 5,
  /** A first that cannot run blocks the next. */
  unrunnableFirstBlocks: 1 << 6,
  /** A first that cannot run makes the next a real action, no mark. */
  nestedMigration: 1 << 7,
  /** As firstImpliesNext, but only for instances on the first's node (unfencing). */
  firstImpliesNextOnNode: 1 << 8,
  /** Stop before start of one resource: a necessary start makes the stop necessary. */
  restart: 1 << 9,
  serialize: 1 << 10,
  /** Binds only if both are on one node. */
  ifOnSameNode: 1 << 11,
  /** The first belongs in the graph if the next is necessary. */
  nextGraphsFirst: 1 << 12,
  /** The next belongs in the graph if the first is necessary. */
  firstGraphsNext: 1 << 13,
  asymmetric: 1 << 14,
  /** Utilization: relevant only on the node the next goes to. */
  load: 1 << 15,
  /** The next needs some number of firsts that can run. */
  minRunnable: 1 << 16,
  /** Anti-colocation: only if both are necessary and on one node. */
  antiColocation: 1 << 17,
  /** Made by us, so allowed between a guest and what runs in it. */
  guestAllowed: 1 << 18,
  /** A necessary next makes the first superfluous. */
  nextCancelsFirst: 1 << 19,
  /** A bundle connection's probe after its container's start, unless the container is stopping. */
  nestedProbe: 1 << 20,
} as const;

/** Properties of an action, as bits, because clones and groups compute them from their members. */
export const ACT = {
  optional: 1 << 0,
  runnable: 1 << 1,
  /** A mark in the graph; nobody executes anything. */
  pseudo: 1 << 2,
  migratable: 1 << 3,
  /** In the graph even though optional. */
  always: 1 << 4,
  impliedByFencing: 1 << 5,
  /** Needs `requiredBefore` of the actions before it to be runnable. */
  requiresAny: 1 << 6,
  /** The DC can do it, wherever the node is. */
  onDc: 1 << 7,
  /** A recurring operation whose parameters have changed. */
  reschedule: 1 << 8,
  migrationAbort: 1 << 9,
  inGraph: 1 << 10,
} as const;

/** What instances of a clone are notified of: `stop` before it, `stopped` after it. */
export interface Notification {
  readonly type: "pre" | "confirmed-pre" | "post" | "confirmed-post";
  readonly operation: string;
}

/** The slots that most actions are in: thousands of probes share one text. */
const SLOTS: ReadonlyMap<string, string> = new Map(
  ["monitor", "start", "stop", "promote", "demote", "notify", "running", "stopped"].map((task) => [
    task,
    `${task}_0`,
  ]),
);

/** The slot of a task that is done so often. */
export function slotOf(task: string, intervalMs: number): string {
  return (intervalMs === 0 ? SLOTS.get(task) : undefined) ?? `${task}_${intervalMs}`;
}
