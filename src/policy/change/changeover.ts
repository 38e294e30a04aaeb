import type { EarlierPolicy } from "../../model/definition/policy-definition.ts";
import { ACT, ORDER } from "../state/action-flags.ts";
import {
  actionsExactly,
  actionsInSlot,
  clusterPseudoAction,
  orderActions,
  resourceAction,
} from "../state/action-index.ts";
import type { Action, Resource } from "../state/entities.ts";
import type { WorkingSet } from "../state/working-set.ts";
import { markKnown } from "../unpack/history.ts";
import { activeCopies, type Copy } from "./active-copies.ts";
import { dropContraryOrder } from "./contrary-order.ts";
import { originOf } from "./earlier-configurations.ts";
import { FormerOrder } from "./former-order.ts";
import { Newcomers } from "./newcomers.ts";

const BLOCKING = ORDER.ordered | ORDER.unrunnableFirstBlocks;

/** The instances that still run as one earlier definition configured them. */
interface Generation {
  readonly leavers: Copy[];
  readonly order: FormerOrder;
  readonly newcomers: Newcomers;
}

/**
 * Plans the way from earlier definitions to the current one. An active instance *leaves* if its resource was removed,
 * or has another agent or parameters that need a restart.
 *
 * 1. It stops in the order of the definition that it was started with. Its former dependents restart for that.
 *    This does not apply if a rule has changed its parameters, since that may happen long after the order ended.
 * 2. Resources that are new or changed since then start only after that stop. Unless they were active already, they
 *    are not probed before it either, since the probe could find the leaver.
 * 3. If it cannot be stopped, its possible successors are blocked (`newcomers.ts`). The others proceed.
 *
 * All of this follows from the nodes' status and the stored definitions, so any DC reaches the same result at any time.
 */
export class Changeover {
  readonly #ws: WorkingSet;
  readonly #generations = new Map<EarlierPolicy, Generation>();
  readonly #stopping = new Set<Copy>();
  readonly #copiesById = new Map<string, Copy[]>();
  /** Maps a leaver that cannot stop to the instance that prevents it, which may be itself. */
  readonly #obstacles = new Map<Copy, Copy>();

  /** Creates the stops. To be called before the other actions are created. */
  constructor(ws: WorkingSet) {
    this.#ws = ws;
    if (ws.definition.earlier === undefined) return;
    this.#findLeavers(activeCopies(ws));
    for (const { leavers, order } of this.#generations.values()) {
      for (const leaver of leavers) {
        const copies = [leaver, ...order.dependents(leaver)];
        const obstacle = copies.find(({ resource }) => !resource?.managed || resource.blocked);
        if (obstacle) this.#obstacles.set(leaver, obstacle);
        else for (const copy of copies) this.#stop(copy, leaver);
      }
    }
  }

  #findLeavers(copies: readonly Copy[]): void {
    const ws = this.#ws;
    const leavers = copies.filter(({ fate }) => fate !== "kept");
    if (leavers.length === 0) return;
    const byId = this.#copiesById;
    for (const copy of copies) byId.set(copy.id, [...(byId.get(copy.id) ?? []), copy]);
    for (const leaver of leavers) {
      const origin = originOf(ws, leaver.id, leaver);
      if (origin === undefined) continue;
      const generation = this.#generations.get(origin) ?? {
        leavers: [],
        order: new FormerOrder(origin, ws, byId),
        newcomers: new Newcomers(ws, origin),
      };
      generation.leavers.push(leaver);
      this.#generations.set(origin, generation);
    }
  }

  #stop(copy: Copy, cause: Copy): void {
    if (this.#stopping.has(copy)) return;
    this.#stopping.add(copy);
    const resource = copy.resource!;
    const { node: target } = resource.assignment;
    resource.config.allowMigrate = false;
    // A stop under way would otherwise be followed by a probe, whose new parameters may find another leaver.
    markKnown(resource, copy.node);
    resourceAction(this.#ws, resource.task("stop"), copy.node, false);
    if (target !== copy.node) return;
    const start = resourceAction(this.#ws, resource.task("start"), target, false);
    start.reason ??=
      copy.fate === "kept"
        ? `it was ordered after ${cause.id}, which is ${cause.fate}`
        : "resource definition change";
  }

  /** To be called once the orderings of the current definition are linked. */
  order(): void {
    for (const [index, generation] of [...this.#generations.values()].entries()) {
      this.#orderStops(generation);
      this.#orderNewcomers(generation, index);
    }
  }

  #orderStops({ leavers, order }: Generation): void {
    const edited = leavers.filter((leaver) => !order.hasEndedFor(leaver));
    const copies = new Set(edited.flatMap((leaver) => [leaver, ...order.dependents(leaver)]));
    const pairs = order.pairs([...copies]);
    const isChainBroken = pairs.map((pair) => this.#orderPair(...pair, order)).includes(false);
    for (const leaver of leavers) {
      for (const each of isChainBroken ? order.dependents(leaver) : [])
        this.#orderPair(each, leaver, order);
      const end = this.#endOf(leaver);
      const obstacle = this.#obstacles.get(leaver);
      if (obstacle === undefined) {
        for (const id of order.dependentIds(leaver)) this.#delayStarts(end, id, BLOCKING);
      } else if (obstacle !== leaver) {
        for (const down of [...actionsOf(leaver, "demote"), ...actionsOf(leaver, "stop")])
          orderActions(end, down, BLOCKING);
      }
    }
  }

  /** Returns false if that is impossible: a cloned group, for example, demotes all members before it stops any. */
  #orderPair(first: Copy, next: Copy, order: FormerOrder): boolean {
    const [stop] = actionsOf(first, "stop");
    if (stop === undefined) return true;
    const downs = [...actionsOf(next, "demote"), ...actionsOf(next, "stop")];
    const free = downs.filter((down) => dropContraryOrder(stop, down, order));
    const isMandatory = this.#stopping.has(first) && this.#stopping.has(next);
    for (const down of free) orderActions(stop, down, isMandatory ? BLOCKING : ORDER.ordered);
    return free.length === downs.length;
  }

  #orderNewcomers({ leavers, newcomers }: Generation, index: number): void {
    const delay = (first: Action, ids: readonly string[], flags: number): void => {
      for (const id of ids) {
        this.#delayStarts(first, id, flags);
        // If removed resources keep running, a probe may adopt one under its new name.
        const mayAdopt = !this.#ws.options.stopOrphanResources && !first.is(ACT.runnable);
        const isNew = newcomers.hasNewName(id) || !this.#copiesById.has(id);
        if (isNew && !mayAdopt) this.#delayProbes(first, id, flags);
      }
    };
    const removed = leavers.filter(({ fate }) => fate === "removed");
    const others = newcomers.ids.filter((id) => leavers.some((leaver) => leaver.id !== id));
    for (const [name, awaited, ids, flags] of [
      ["outdated", leavers, others, ORDER.ordered],
      ["removed", removed, newcomers.ofSameEdit, BLOCKING],
    ] as const) {
      if (awaited.length === 0 || ids.length === 0) continue;
      const barrier = clusterPseudoAction(this.#ws, `${name}_stopped_${index}`);
      barrier.clear(ACT.optional);
      for (const leaver of awaited) orderActions(this.#endOf(leaver), barrier, flags);
      delay(barrier, ids, flags);
    }
    for (const leaver of leavers)
      delay(this.#endOf(leaver), newcomers.resembling(leaver), BLOCKING);
  }

  /** The stop of a leaver, or an action that cannot run. */
  #endOf(leaver: Copy): Action {
    if (!this.#obstacles.has(leaver)) return actionsOf(leaver, "stop")[0]!;
    const never = clusterPseudoAction(this.#ws, `the stop of ${leaver.id}`);
    never.clear(ACT.runnable | ACT.optional);
    return never;
  }

  /** An instance that already runs as defined is never blocked, since that would stop it. */
  #delayStarts(first: Action, id: string, flags: number): void {
    for (const resource of this.#instancesOf(id)) {
      for (const start of actionsInSlot(resource.actions, "start_0")) {
        const staysActive = resource.found.runningOn.length > 0 && start.is(ACT.optional);
        orderActions(first, start, staysActive ? ORDER.ordered : flags);
      }
    }
  }

  #delayProbes(first: Action, id: string, flags: number): void {
    for (const { actions } of this.#instancesOf(id)) {
      for (const probe of actionsInSlot(actions, "monitor_0")) {
        orderActions(first, probe, flags);
        probe.set(ACT.deferred);
      }
    }
  }

  #instancesOf(id: string): Resource[] {
    const all = this.#ws.byBaseId.get(id) ?? [];
    return all.filter(({ variant, found }) => variant === "primitive" && !found.orphan);
  }

  /** Marks the resources that wait for an operator. To be called once the graph is complete. */
  markBlocked(): void {
    for (const { leavers, newcomers } of this.#generations.values()) {
      for (const leaver of leavers) {
        const obstacle = this.#obstacles.get(leaver);
        if (obstacle?.resource === undefined) continue;
        const ids = [
          ...newcomers.resembling(leaver),
          ...(leaver.fate === "removed" ? newcomers.ofSameEdit : []),
        ];
        const successors = ids
          .flatMap((id) => this.#instancesOf(id))
          .filter(({ found, assignment }) => assignment.node && found.runningOn.length === 0);
        for (const resource of [...successors, leaver.resource!]) {
          if (!resource.managed || resource.blocked) continue;
          resource.blocked = true;
          resource.awaitsStop = { resource: obstacle.id, node: obstacle.node.name };
        }
      }
    }
  }
}

function actionsOf({ resource, node }: Copy, task: "stop" | "demote"): readonly Action[] {
  return resource ? actionsExactly(resource.actions, `${task}_0`, node) : [];
}
