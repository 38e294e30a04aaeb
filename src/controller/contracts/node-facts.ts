import { actingCoordinator } from "../../consensus/acting-coordinator.ts";
import { RAFT_DEFAULTS } from "../../consensus/raft-types.ts";
import type { Instant, WallTime } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Coordination } from "./node-message.ts";

/** What every part may know of this node; nothing is changed by it. */
export interface NodeFacts {
  readonly self: string;
  readonly incarnation: number;
  readonly now: Instant;
  readonly view: View | undefined;
  /** Last incarnation heard of each peer. */
  readonly incarnations: ReadonlyMap<string, number>;
  readonly election: ElectionState;
  /** As what this node coordinates; undefined: it does not. */
  readonly by: Coordination | undefined;
  /** The definition in force. */
  readonly definition: Definition;
  readonly cib: Cib;
  wall(): WallTime;
  /** The members of the view with their incarnations, this node included. */
  members(): ReadonlyMap<string, number>;
}

/*
 * A partition with quorum has a DC: the elected leader, which alone changes the CIB. Without quorum an
 * acting coordinator sees to `no-quorum-policy`. Either one is the coordinator of its partition.
 */

/** This node is the DC: elected, with quorum, and at work. */
export function isDc(node: NodeFacts): boolean {
  return node.by?.acting === false;
}

/** This node coordinates a partition without quorum. */
export function isActing(node: NodeFacts): boolean {
  return node.by?.acting === true;
}

/** The view of this node has quorum. */
export function isQuorate({ view }: NodeFacts): boolean {
  return view?.quorum.quorate === true;
}

/** The coordinator that this node looks to, itself included; undefined: there is none. */
export function coordinatorOf(node: NodeFacts): string | undefined {
  if (node.by !== undefined) return node.self;
  const { view } = node;
  if (view === undefined) return undefined;
  const name = view.quorum.quorate ? node.election.leader : actingOf(node, view);
  return name !== undefined && name !== node.self && view.members.includes(name) ? name : undefined;
}

/** Who coordinates that view while it has no quorum: every member comes to the same answer. */
export function actingOf({ self }: NodeFacts, view: View): string | undefined {
  return actingCoordinator([{ name: self, priority: RAFT_DEFAULTS.priority }, ...view.peers]);
}

/** What this node knows of the election. */
export interface ElectionState {
  readonly leads: boolean;
  readonly ready: boolean;
  readonly term: number;
  readonly leader: string | undefined;
}
