import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { type Wait, waitFor } from "../holds/hold-rules.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { BegunStarts } from "./begun-starts.ts";
import { HeldOrders } from "./held-orders.ts";
import { awaitsStandingOrders, IssuedOrders, nextIssuedDeadline } from "./issued-orders.ts";
import { Foresight } from "./loss-foresight.ts";

/** A node's standing orders: those that it holds, has begun and, as the DC, has issued. */
export class StandingParts {
  readonly held = new HeldOrders();
  readonly begun = new BegunStarts();
  readonly issued = new IssuedOrders();
  readonly foresight = new Foresight();

  /** The hold `STANDING_ORDERS`. */
  wait(node: NodeFacts, coordinator: Coordinator): Wait | undefined {
    if (this.begun.justAt !== undefined) return waitFor([node.self]);
    if (!awaitsStandingOrders(node, coordinator, this.issued)) return undefined;
    return waitFor(this.issued.holders(), this.issued.until(node.now));
  }

  nextDeadline(node: NodeFacts, coordinator: Coordinator): Instant | undefined {
    return earliest([
      this.foresight.nextDeadline(),
      this.begun.justAt,
      this.held.nextDeadline(node.now),
      nextIssuedDeadline(node, coordinator, this.issued),
    ]);
  }
}
