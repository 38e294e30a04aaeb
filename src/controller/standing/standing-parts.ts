import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { Part } from "../contracts/part.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type Wait, waitFor } from "../holds/hold-rules.ts";
import type { Peers } from "../peers/peers.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import type { Planning } from "../planning/node-planning.ts";
import { BegunStarts } from "./begun-starts.ts";
import { askForLease, HeldOrders } from "./held-orders.ts";
import {
  awaitsStandingOrders,
  IssuedOrders,
  nextIssuedDeadline,
  withdrawIssued,
} from "./issued-orders.ts";
import { Foresight } from "./loss-foresight.ts";

/** A node's standing orders: those that it holds, has begun and, as the DC, has issued. */
export class StandingParts {
  readonly held = new HeldOrders();
  readonly begun = new BegunStarts();
  readonly issued = new IssuedOrders();
  readonly foresight = new Foresight();
  /** Renews this node's lease and, on the DC, withdraws the orders that delay a plan. */
  readonly leases: Part;
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;

  constructor(node: ThisNode, peers: Peers, { coordinator, executor }: Planning) {
    this.#node = node;
    this.#coordinator = coordinator;
    this.leases = {
      reconcile: () => {
        askForLease(node, executor, this.held);
        withdrawIssued(node, peers, coordinator, this.issued);
      },
      nextDeadline: () =>
        earliest([
          this.held.nextDeadline(node.now),
          nextIssuedDeadline(node, coordinator, this.issued),
        ]),
    };
  }

  /** The hold `STANDING_ORDERS`. */
  wait(): Wait | undefined {
    const node = this.#node;
    if (this.begun.justAt !== undefined) return waitFor([node.self]);
    if (!awaitsStandingOrders(node, this.#coordinator, this.issued)) return undefined;
    return waitFor(this.issued.holders(), this.issued.until(node.now));
  }

  tick(): void {
    this.begun.justAt = undefined;
  }

  nextDeadline(): Instant | undefined {
    return this.begun.justAt;
  }
}
