import { describeCause } from "../explain/reason-text.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import { actionsInSlot } from "../state/action-index.ts";
import type { Action, Link, Node, Resource } from "../state/entities.ts";
import { mustGiveUp } from "../state/quorum-loss.ts";
import { primitivesOf, roleOf } from "../state/resource-state.ts";
import { ROLE } from "../state/roles.ts";
import type { WorkingSet } from "../state/working-set.ts";

/** Bits that report which action an ordering has changed. */
export const FIRST_CHANGED = 1;
export const NEXT_CHANGED = 2;

/** Updates whether an action without a resource is runnable, given the flags of one predecessor. */
export function applyToClusterAction(flags: number, next: Action, firstFlags: number): number {
  let changed = 0;
  if (flags & ORDER.minRunnable && firstFlags & ACT.runnable) {
    next.runnableBefore++;
    if (next.runnableBefore >= next.requiredBefore && !next.is(ACT.runnable)) {
      next.set(ACT.runnable);
      changed |= NEXT_CHANGED;
    }
  }
  if (
    flags & ORDER.unrunnableFirstBlocks &&
    !(firstFlags & ACT.runnable) &&
    next.is(ACT.runnable)
  ) {
    next.clear(ACT.runnable);
    changed |= NEXT_CHANGED;
  }
  return changed;
}

/**
 * The unrunnable stop of a blocked resource also blocks the actions ordered after it. One that an absent node still
 * runs does not, like any unmanaged resource. Otherwise a node without quorum would keep what that resource depends on.
 */
export function blockedByUnmanagedStop(flags: number, first: Action, next: Action): number {
  const binding = ORDER.firstImpliesNext | ORDER.nextImpliesFirst | ORDER.restart;
  const resource = first.resource;
  if (!(flags & binding) || !resource || resource.managed || !resource.blocked) return 0;
  if (resource.leftOn && resource.found.runningOn.every(({ online }) => !online)) return 0;
  if (first.is(ACT.runnable) || first.task !== "stop" || !next.is(ACT.runnable)) return 0;
  next.clear(ACT.runnable);
  return NEXT_CHANGED;
}

/** Whether a stop or demote must go ahead, although a blocked resource that should stop before it cannot. */
export function isBlockOverruled(ws: WorkingSet, { first, next }: Link): boolean {
  if (!first.resource?.blocked || first.resource.managed) return false;
  if (next.resource === undefined || next.resource === first.resource) return false;
  const isLowering = ({ task }: Action): boolean => task === "stop" || task === "demote";
  return isLowering(first) && isLowering(next) && mustGiveUp(ws, next.resource);
}

function clearBecause(action: Action, flag: number, cause: Action): void {
  if (!action.is(flag)) return;
  action.clear(flag);
  if (action.resource === cause.resource || action.reason !== undefined) return;
  const what = describeCause(cause);
  if (flag === ACT.runnable) action.reason = what.impossible;
  else if (flag === ACT.optional) action.reason = what.necessary;
  else action.reason = `${what.necessary} and does not migrate`;
}

/** One effect of an ordering, as it is passed from a parent resource to its members. */
export interface Effect {
  /** One of the ORDER flags. */
  readonly type: number;
  /** The ACT flags that may be updated. */
  readonly about: number;
  /** The effective flags of `first`, which may summarize a whole collective. */
  readonly firstFlags: number;
  /** If set, only actions on this node are affected. */
  readonly node: Node | undefined;
}

/** The effect of one ordering on its two actions. */
export function applyPair(first: Action, next: Action, effect: Effect): void {
  const { type, about, firstFlags } = effect;
  const onOptional = (about & ACT.optional) !== 0;
  if (type & ORDER.asymmetric) applyAsymmetric(first, next);
  if (type & ORDER.nextImpliesFirst && !next.is(ACT.optional)) {
    if (onOptional && !(firstFlags & ACT.optional)) clearBecause(first, ACT.optional, next);
    if (firstFlags & ACT.migratable && !next.is(ACT.migratable))
      clearBecause(first, ACT.migratable, next);
  }
  if (
    type & ORDER.promotedNextImpliesFirst &&
    next.resource?.found.role === ROLE.promoted &&
    onOptional &&
    !next.is(ACT.optional)
  ) {
    clearBecause(first, ACT.optional, next);
    if (!next.is(ACT.migratable)) clearBecause(first, ACT.migratable, next);
  }
  if (type & ORDER.unmigratableNextBlocks && onOptional) {
    if (!next.is(ACT.migratable | ACT.runnable)) clearBecause(first, ACT.runnable, next);
    if (!next.is(ACT.optional)) clearBecause(first, ACT.optional, next);
  }
  if (type & ORDER.nestedMigration && onOptional && !first.is(ACT.runnable)) {
    clearBecause(next, ACT.migratable, first);
    next.clear(ACT.pseudo);
  }
  if (
    type & ORDER.unrunnableFirstBlocks &&
    about & ACT.runnable &&
    next.is(ACT.runnable) &&
    !(firstFlags & ACT.runnable)
  ) {
    clearBecause(next, ACT.runnable, first);
    clearBecause(next, ACT.migratable, first);
  }
  if (type & ORDER.firstImpliesNext && onOptional && next.is(ACT.optional)) {
    if (!(firstFlags & ACT.optional) && !first.is(ACT.migratable))
      clearBecause(next, ACT.optional, first);
  }
  if (type & ORDER.restart) applyRestart(first, next, about);
}

/** Whether an instance may have a higher role than the recorded one: it is changing, unprobed, or failed to demote. */
function isInDoubt({ found, actions }: Resource): boolean {
  if (found.pendingTask === "stop" || found.pendingTask === "demote") return true;
  if (actionsInSlot(actions, "monitor_0").some((probe) => probe.is(ACT.runnable))) return true;
  return (
    found.failed &&
    found.runningOn.some(({ index }) =>
      found.histories[index]?.entries.some(
        ({ record, failed }) => failed && record.operation === "demote",
      ),
    )
  );
}

/** Whether a demote or stop cannot run only because no instance is left to demote or stop. */
function isAlreadyDone({ resource, slot }: Action): boolean {
  if (resource === undefined || primitivesOf(resource).some(isInDoubt)) return false;
  // The slot also names the task of a pseudo-action, such as confirmed-post_notify_demoted_0.
  if (slot.includes("demote"))
    return primitivesOf(resource).every(({ found }) => found.role !== ROLE.promoted);
  return slot.includes("stop") && resource.found.runningOn.length === 0;
}

function applyAsymmetric(first: Action, next: Action): void {
  if (!next.resource || first.is(ACT.runnable)) return;
  // Pacemaker blocks here, so that "demote, then stop" never stops if a new plan is made between the two.
  if ((next.task === "stop" || next.task === "demote") && isAlreadyDone(first)) return;
  if (next.is(ACT.optional)) {
    const role = roleOf(next.resource, true);
    if (role === ROLE.stopped && next.task === "stop") return;
    const running = next.resource.found.runningOn;
    if (
      role >= ROLE.started &&
      next.task === "start" &&
      running.length === 1 &&
      running[0] === next.node
    )
      return;
  }
  clearBecause(next, ACT.optional, first);
  clearBecause(next, ACT.runnable, first);
}

function applyRestart(first: Action, next: Action, about: number): void {
  const required = (about & ACT.optional) !== 0 && !next.is(ACT.optional);
  const stuck =
    (about & ACT.runnable) !== 0 &&
    !next.is(ACT.runnable) &&
    next.resource?.managed === true &&
    first.resource === next.resource;
  if (!required && !stuck) return;
  if (first.is(ACT.runnable)) clearBecause(first, ACT.optional, next);
  if (!next.is(ACT.optional)) clearBecause(first, ACT.optional, next);
  if (!next.is(ACT.migratable)) clearBecause(first, ACT.migratable, next);
  if (!first.is(ACT.optional) && !first.is(ACT.runnable)) clearBecause(next, ACT.runnable, first);
}
