import type { Instant } from "../../core/units.ts";
import type { SeatSupport } from "../../membership/seats.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Peers } from "../peers/peers.ts";
import type { Planning } from "../planning/node-planning.ts";
import { AdmissionRecords } from "./admission-records.ts";
import { Sightings } from "./sightings.ts";
import { WaitingNodes } from "./waiting-nodes.ts";

/**
 * Lets the cluster continue without fencing a node that runs but cannot be admitted (`membership/seats.ts`).
 *
 *     the node outside       probes, stops what requires fencing, and advertises that it is idle   `peers/own-report.ts`
 *     a member that hears it relays the advertisement in its own status                            `sightings.ts`
 *     the DC                 plans as if the node were off, until it has admitted it               `waiting-nodes.ts`
 *
 * This is safe because of two rules. An idle node starts nothing that requires fencing until a DC has collected
 * its status (`acting-limits.ts`). That DC commits the admission before it plans, which voids every earlier
 * report, however late it is relayed (`admission-records.ts`).
 */
export class Admission {
  readonly #node: ThisNode;
  readonly #peers: Peers;
  readonly #planning: Planning;
  readonly #sightings = new Sightings();
  readonly #records = new AdmissionRecords();
  readonly waiting: WaitingNodes;
  #support: SeatSupport = "unknown";

  constructor(node: ThisNode, peers: Peers, planning: Planning) {
    this.#node = node;
    this.#peers = peers;
    this.#planning = planning;
    this.waiting = new WaitingNodes(node, peers, () => planning.coordinator.status);
  }

  nextDeadline(): Instant | undefined {
    return this.#sightings.nextDeadline();
  }

  reconcile(): void {
    const node = this.#node;
    const peers = this.#peers;
    const { coordinator, executor } = this.#planning;
    const support = peers.versions.seatSupport();
    if (support !== this.#support) node.events.add("membership", { kind: "seats", support });
    this.#support = support;
    const nodes = [...peers.restarts.awaited.keys()];
    const { reserved } = peers.membership;
    if (nodes.length !== reserved.size || nodes.some((name) => !reserved.has(name)))
      node.events.add("membership", { kind: "reserved", nodes });
    const isUsed = node.definition.choices.fencingEnabled && support === "all";
    peers.ownReport.reconcile(node, peers.membership, executor);
    this.#sightings.reconcile(node, peers, coordinator.status, isUsed);
    if (isUsed) this.#records.reconcile(node, coordinator.status);
    this.waiting.learnIncarnations();
  }
}
