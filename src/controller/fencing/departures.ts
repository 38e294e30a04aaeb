import { openFencing } from "../../cib/away-nodes.ts";
import type { Instant } from "../../core/units.ts";
import type { CibCommand, DepartureRecord } from "../../model/cluster/cib.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { withSelfReported } from "../planning/left-active.ts";
import { noteAhead, notedAhead } from "../planning/left-active-ahead.ts";
import { plannedLeftActive } from "../planning/left-active-planned.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { countsAsFenced } from "./fencing-records.ts";
import type { FencingResults } from "./fencing-results.ts";
import { PROPOSE_AGAIN_MS } from "./fencing-types.ts";
import { recordDisarming } from "./member-records.ts";
import type { Overlaps } from "./overlaps.ts";
import type { ReturnedNodes } from "./returned-nodes.ts";

interface DeparturesDeps {
  readonly node: ThisNode;
  readonly status: CollectedStatus;
  readonly overlaps: Overlaps;
  readonly results: FencingResults;
  readonly returned: ReturnedNodes;
}

/**
 * Keeps the CIB's records of how nodes departed.
 *
 * Theory of operation: the DC sees whether a node was fenced, left cleanly or was lost. A later DC needs that too,
 * or after a restart it would fence a node that it has never seen. Every departure that needs no further fencing
 * is therefore recorded with the node's incarnation: fencings in `fencing`, clean leaves in `departures`.
 *
 * 1. A clean leave is committed before the node may go or, if that is impossible, as soon as possible after its
 *    goodbye. Unmanaged resources are not stopped. The record lists them, and they count as active there
 *    (`left-active.ts`) until the record ends or the node is fenced or confirmed off.
 * 2. A record applies to a node outside the view unless a later incarnation was heard. A member with such a record
 *    is leaving. No DC starts anything on it, because the record would apply if the node were lost before it goes.
 * 3. A record ends when the node is a member again: after a leave, in a later incarnation; after a fencing, in any
 *    incarnation, once it runs no stale copies (`returned-nodes.ts`). The end is committed before
 *    anything is planned. Otherwise, if the node were lost again, a DC would treat the resources started there
 *    since as stopped. Nodes that have not seen it return also forget its departure, because they may become DC.
 */
export class Departures {
  readonly #node: ThisNode;
  readonly #status: CollectedStatus;
  readonly #overlaps: Overlaps;
  readonly #results: FencingResults;
  readonly #returned: ReturnedNodes;
  /** Leaves that the CIB records, as last read: node to the incarnation that left. */
  readonly #recordedLeaves = new Map<string, number>();
  /** The changes of records that are being committed. */
  readonly #proposed = new Set<string>();
  #retryAt: Instant | undefined;

  constructor(deps: DeparturesDeps) {
    this.#node = deps.node;
    this.#status = deps.status;
    this.#overlaps = deps.overlaps;
    this.#results = deps.results;
    this.#returned = deps.returned;
  }

  update(): void {
    if (this.#node.view === undefined) return;
    this.#readRecords();
    if (!isDc(this.#node)) return;
    this.#endRecords();
    this.#recordGoodbyes();
  }

  #readRecords(): void {
    const node = this.#node;
    const status = this.#status;
    const { view } = node;
    const { fencing: records, departures = [] } = node.cib;
    for (const { name } of node.definition.nodes) {
      const left = departures.find((each) => each.node === name);
      this.#noteEnd(name, left?.incarnation);
      if (view?.members.includes(name)) {
        if (left?.incarnation === node.members().get(name)) status.setLeaving(name);
        continue;
      }
      const heard = node.incarnations.get(name);
      const how = status.departure(name);
      if (left !== undefined && (heard ?? 0) <= left.incarnation) {
        status.setDeparture(name, "left");
      } else if (how !== "left" && this.#overlaps.unresolved(name) !== undefined) {
        status.setDeparture(name, "lost");
      } else if (how !== "left" && countsAsFenced(records, name, heard)) {
        status.setDeparture(name, "fenced");
      } else if (how === "fenced" && openFencing(records, name) === undefined) {
        status.setDeparture(name, "lost");
      } else if (how === undefined && notedAhead(node, name).length > 0) {
        status.setDeparture(name, "lost");
      }
    }
  }

  /** Rule 3 on other nodes: forgets a leave whose record has ended because the node rejoined. */
  #noteEnd(name: string, left: number | undefined): void {
    const before = this.#recordedLeaves.get(name);
    if (left !== undefined) this.#recordedLeaves.set(name, left);
    else if (before !== undefined) {
      this.#recordedLeaves.delete(name);
      this.#status.endLeave(name, before);
    }
  }

  /** Rule 3: the members that a record says are away. Nothing is planned while there are any. */
  returningMembers(): string[] {
    if (!isDc(this.#node)) return [];
    // The same applies to a record that is being committed: if lost again, the node must have run nothing since.
    const committing = this.#results.returnedTargets();
    const fenced = this.#returned
      .openRecords()
      .map(({ target }) => target)
      .filter((target) => !this.#returned.isKeptOut(target));
    return [...new Set([...committing, ...fenced, ...departuresBack(this.#node)])];
  }

  #endRecords(): void {
    for (const record of this.#returned.openRecords()) {
      if (this.#returned.mayRejoin(record.target))
        this.#proposeOnce(record.id, { kind: "record-fencing", record });
    }
    for (const name of departuresBack(this.#node))
      this.#proposeOnce(`left ${name}`, { kind: "end-departure", node: name });
  }

  /**
   * Records the goodbyes that this node heard, if their record is missing or omits active resources. The record
   * names the incarnation that said goodbye; a later one may already be running in an unknown state.
   */
  #recordGoodbyes(): void {
    const node = this.#node;
    for (const { name } of node.definition.nodes) {
      const incarnation = this.#status.goodbye(name);
      if (incarnation === undefined) continue;
      const known = node.cib.departures?.find((each) => each.node === name);
      if (known !== undefined && known.incarnation > incarnation) continue;
      const recorded = known?.incarnation === incarnation ? (known.active ?? []) : [];
      const active = withSelfReported(recorded, this.#status.stays(name));
      if (known?.incarnation === incarnation && active === recorded) continue;
      const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
      this.#proposeOnce(`goodbye ${name}`, { kind: "record-departure", departure });
    }
  }

  #proposeOnce(id: string, command: CibCommand): void {
    if (this.#proposed.has(id)) return;
    this.#proposed.add(id);
    this.#node.events.propose(command, ({ ok }) => {
      this.#proposed.delete(id);
      if (!ok) this.#retryAt ??= this.#node.now + PROPOSE_AGAIN_MS;
    });
  }

  /** This node has lost the DC role, and may not learn what becomes of its proposals. */
  forgetProposals(): void {
    this.#proposed.clear();
  }

  tick(): void {
    if (this.#retryAt === undefined || this.#retryAt > this.#node.now) return;
    this.#retryAt = undefined;
    this.update();
  }

  nextDeadline(): Instant | undefined {
    return this.#retryAt;
  }
}

/** Nodes that are members in a later incarnation than the one in which they left. */
function departuresBack(node: NodeFacts): string[] {
  const members = node.members();
  const departures = node.cib.departures ?? [];
  return departures
    .filter(({ node: name, incarnation }) => (members.get(name) ?? -1) > incarnation)
    .map((departure) => departure.node);
}

/**
 * Commits the clean leave of a member that has nothing left to stop, then calls `then` to release it. If the
 * commit fails, the node may still go, because its goodbye will be recorded.
 */
export function recordLeave(
  node: ThisNode,
  coordinator: Coordinator,
  name: string,
  then: () => void,
): void {
  const incarnation = node.members().get(name);
  if (incarnation === undefined || !isDc(node)) {
    then();
    return;
  }
  noteAhead(node, coordinator, name);
  recordDisarming(node, coordinator, name);
  const active = plannedLeftActive(coordinator, name);
  const departure = { node: name, incarnation, at: node.wall(), ...activeField(active) };
  node.events.propose({ kind: "record-departure", departure }, then);
}

/** An empty list is omitted, so that the record keeps its original format. */
function activeField(active: readonly LeftActive[]): Pick<DepartureRecord, "active"> {
  return active.length === 0 ? {} : { active };
}
