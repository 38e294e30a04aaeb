import { ORDER } from "../state/action-flags.ts";
import { Action, type Resource, type ResourceTask } from "../state/entities.ts";
import { isAncestor, isClone, primitivesOf, topOf } from "../state/resource-state.ts";
import type { Ordering } from "../state/working-parts.ts";

/** An operation of a primitive that is ordered after another operation. */
export interface LaterTask {
  readonly primitive: string;
  readonly task: string;
  /** The order applies only if both run on the same node. */
  readonly isLocal: boolean;
}

export const ROLE_TASKS: readonly string[] = ["demote", "stop", "start", "promote"];

/** The pseudo-actions that mark the end of an operation of a group or clone. */
const COMPLETES: Readonly<Record<string, string>> = {
  running: "start",
  stopped: "stop",
  promoted: "promote",
  demoted: "demote",
};

/**
 * The engine's orderings by primitive, whether or not the plan contains their actions. Instance numbers are
 * ignored, because they change from plan to plan.
 */
export class TaskOrder {
  readonly #direct = new Map<string, Map<string, LaterTask>>();

  constructor(orderings: readonly Ordering[]) {
    // With `require-all: false` and `clone-min`, a pseudo-action stands between the two sides.
    const beforeMark = new Map<Action, ResourceTask[]>();
    for (const { first, next, flags } of orderings) {
      const firsts = first instanceof Action ? beforeMark.get(first) : [first];
      if (firsts === undefined) continue;
      if (next instanceof Action) {
        if (flags & ORDER.minRunnable)
          beforeMark.set(next, [...(beforeMark.get(next) ?? []), ...firsts]);
        continue;
      }
      for (const each of firsts) {
        this.#add(each, next, flags);
        if (flags & ORDER.serialize) this.#add(next, each, flags);
      }
    }
  }

  /** Includes indirect successors of a stop on its node, because a resource between them may be stopped already. */
  after(primitive: string, task: string): LaterTask[] {
    const found = new Map(this.#direct.get(`${primitive} ${task}`));
    for (const each of goesDown(task) ? found.values() : []) {
      if (!goesDown(each.task)) continue;
      for (const [name, later] of this.#direct.get(`${each.primitive} ${each.task}`) ?? []) {
        if (goesDown(later.task) && !found.has(name)) found.set(name, { ...later, isLocal: true });
      }
    }
    return [...found.values()];
  }

  #add(first: ResourceTask, next: ResourceTask, flags: number): void {
    const [a, b] = [first.resource, next.resource];
    const firstTask = COMPLETES[first.task] ?? first.task;
    if (!ROLE_TASKS.includes(firstTask) || !ROLE_TASKS.includes(next.task)) return;
    if (a !== b && (isAncestor(a, b) || isAncestor(b, a))) return;
    const isLocal = (flags & ORDER.antiColocation) !== 0 || isPerNode(a, b, next.task);
    const primitives = idsIn(b);
    for (const id of idsIn(a)) {
      const later = this.#direct.get(`${id} ${firstTask}`) ?? new Map<string, LaterTask>();
      this.#direct.set(`${id} ${firstTask}`, later);
      for (const primitive of primitives) {
        const name = `${primitive} ${next.task}`;
        if (!isLocal || !later.has(name)) later.set(name, { primitive, task: next.task, isLocal });
      }
    }
  }
}

function goesDown(task: string): boolean {
  return task === "stop" || task === "demote";
}

function idsIn(resource: Resource): Set<string> {
  return new Set(primitivesOf(resource).map(({ baseId }) => baseId));
}

/** Whether the ordering is within one instance of a clone, or between interleaved clones. */
function isPerNode(first: Resource, next: Resource, nextTask: string): boolean {
  const [a, b] = [topOf(first), topOf(next)];
  if (!isClone(a) || !isClone(b)) return false;
  if (a === b) return first !== a && (first === next || first.parent !== a);
  return (goesDown(nextTask) ? a : b).cloneConfig.interleave;
}
