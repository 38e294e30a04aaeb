import { resourceIdOf } from "../../src/model/definition/instance-id.ts";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import type { Demands } from "./definition-demands.ts";
import type { MachineEvent } from "./edit-site.ts";

/** The time from an edit of a settled cluster until it has settled again. */
export interface EditRound {
  /** The definitions on which a node may have acted, oldest first. */
  readonly definitions: readonly Demands[];
  readonly final: Demands;
  readonly shown: readonly SummaryRow[];
  /** The resources whose orders contradict each other, according to the warnings that the operator was shown. */
  readonly looped?: readonly string[];
  /** The time of a second edit, made while the first plan may still have been running. */
  readonly secondEditAt?: number | undefined;
  readonly hasFault: boolean;
  readonly events: readonly MachineEvent[];
  /** The resources that status reports as blocked afterwards. */
  readonly blocked: readonly string[];
}

const STOPPING = ["stop", "move", "migrate", "restart", "recover"];
const DEMOTING = [...STOPPING, "demote", "re-promote"];
const STARTING = ["start", "move", "migrate", "restart", "recover"];

const volumeOf = ({ copy }: MachineEvent): string => copy.split("@")[0]!;
const describe = ({ resource, node }: MachineEvent): string => `${resource} on ${node}`;

/** Follows the writers of each volume, whatever their resources are called. */
export class EditJudge {
  /** The starts and promotions that are still in effect. */
  #writers: MachineEvent[] = [];
  /** The resources that were blocked when the round began. */
  #blocked: readonly string[] = [];

  /** Returns the violations. Each begins with the name of its rule. */
  judge(round: EditRound): string[] {
    const found = round.events.flatMap((event) => this.#follow(event, round));
    found.push(...disorderlyStops(round), ...this.#leftRunning(round));
    if (!round.hasFault) found.push(...fencings(round), ...this.#departuresFromPlan(round));
    this.#blocked = round.blocked;
    return [...new Set(found)];
  }

  #follow(event: MachineEvent, { definitions }: EditRound): string[] {
    const { node, kind, copy } = event;
    const isEnded = (writer: MachineEvent): boolean =>
      kind === "off" ||
      (writer.copy === copy &&
        (kind === "stop" || writer.kind === (kind === "demote" ? "promote" : kind)));
    this.#writers = this.#writers.filter((writer) => writer.node !== node || !isEnded(writer));
    if (kind !== "start" && kind !== "promote") return [];
    this.#writers.push(event);
    const excess = this.#excess(event, definitions);
    return excess === undefined ? [] : [`too many writers: ${excess}`];
  }

  #excess(writer: MachineEvent, definitions: readonly Demands[]): string | undefined {
    const volume = volumeOf(writer);
    const role = writer.kind === "promote" ? "promote" : "start";
    const all = this.#writers.filter((each) => each.kind === role && volumeOf(each) === volume);
    const limit = Math.max(...definitions.map((each) => each.limit(volume, role)));
    if (all.length <= limit) return undefined;
    return `${volume} allows ${limit}${role === "promote" ? " promoted" : ""}, and has ${all.map(describe).join(", ")}`;
  }

  #leftRunning({ final, blocked }: EditRound): string[] {
    if (final.leavesRunning) return [];
    const held = final.tiedTo(blocked);
    return this.#writers.flatMap((writer) => {
      if (held.has(writer.resource)) return [];
      if (final.isWitness(writer.node)) return `left running: ${describe(writer)}, a witness`;
      const excess = this.#excess(writer, [final]);
      return excess === undefined ? [] : `left running: ${excess}`;
    });
  }

  /**
   * A plan assumes that its actions succeed and that blocks last. So it does not bind resources that are tied to a failed
   * one, or to a blocked one, which makes up for earlier edits when a probe ends its block. Nor does it bind a loop
   * of orders, whose warning says that its resources may restart each other. With `on-fail: standby`, all resources are
   * tied to a failed one.
   */
  #departuresFromPlan(round: EditRound): string[] {
    const { definitions, final, shown, events, looped = [] } = round;
    if (events.some(({ kind }) => kind === "off")) return [];
    const failed = events
      .filter(({ kind }) => kind === "fail" || kind === "busy")
      .map(({ resource }) => resource);
    if (failed.length > 0 && definitions.some((each) => each.entersStandbyOnFailure)) return [];
    const excused = new Set(
      definitions.flatMap((each) => [
        ...each.tiedTo([...failed, ...this.#blocked, ...looped, ...each.withoutAgent]),
      ]),
    );
    const stops = events
      .filter(
        ({ kind, resource }) => (kind === "stop" || kind === "demote") && !excused.has(resource),
      )
      .filter(
        (event) => !shown.some((row) => announces(row, event)) && !undoesLateStart(event, round),
      )
      .filter((event) => !followsRetainedCopy(event, round))
      .map((event) => `unannounced ${event.kind}: ${describe(event)}`);
    // A second edit may cancel the starts of the first.
    if (definitions.length > 1) return stops;
    const running = new Set(this.#writers.map(volumeOf));
    const missing = shown
      .filter(({ action, blocked }) => STARTING.includes(action) && !blocked)
      .map(({ resource = "" }) => resourceIdOf(resource))
      .filter(
        (name) => final.has(name) && !excused.has(name) && !running.has(final.volumeOf(name)!),
      );
    return [...stops, ...missing.map((name) => `missing start: ${name} does not run`)];
  }
}

function announces(row: SummaryRow, { kind, node, resource }: MachineEvent): boolean {
  return (
    (kind === "stop" ? STOPPING : DEMOTING).includes(row.action) &&
    resourceIdOf(row.resource ?? "") === resource &&
    (row.from ?? row.node) === node
  );
}

/** The first plan runs until the second edit is committed. The second plan cannot show what starts in between. */
function undoesLateStart(stop: MachineEvent, { events, shown, secondEditAt }: EditRound): boolean {
  const [first, ...rest] = events.filter(
    ({ node, copy }) => node === stop.node && copy === stop.copy,
  );
  return (
    first?.kind === "start" &&
    first.at >= (secondEditAt ?? Number.POSITIVE_INFINITY) &&
    rest.find(({ kind }) => kind === stop.kind) === stop &&
    shown.some(
      ({ resource = "", to }) => resourceIdOf(resource) === stop.resource && to === stop.node,
    )
  );
}

/**
 * The manual says that a new plan restarts a later member of a multiply active group once its own extra instances are
 * gone. Any failure, edit or attribute may cause that plan.
 */
function followsRetainedCopy(stop: MachineEvent, { events, shown, final }: EditRound): boolean {
  const isKept = (name: string): boolean =>
    shown.some(
      ({ action, resource, to }) => action === "keep" && resource === name && to === stop.node,
    );
  const hasLostExtra = events
    .slice(0, events.indexOf(stop))
    .some(
      ({ kind, resource, node }) =>
        kind === "stop" && resource === stop.resource && node !== stop.node,
    );
  return hasLostExtra && isKept(stop.resource) && final.membersBefore(stop.resource).some(isKept);
}

/** A mount that leaves is busy only if the old order was ignored. */
function disorderlyStops({ events, final }: EditRound): string[] {
  return events
    .filter(({ kind }) => kind === "busy")
    .filter(({ resource, node }) => !final.has(resource) || final.isWitness(node))
    .map((event) => `wrong order: ${describe(event)} was stopped before the service that uses it`);
}

function fencings({ events, definitions }: EditRound): string[] {
  const isRequested = definitions.some((each) => each.fencesOnFailure);
  const justified = new Set<string>();
  return events.flatMap(({ kind, node }) => {
    if (kind === "busy" || (kind === "fail" && isRequested)) justified.add(node);
    return kind === "off" && !justified.delete(node) ? `needless fencing: ${node}` : [];
  });
}
