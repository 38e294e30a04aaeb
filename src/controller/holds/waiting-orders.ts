import type { Instant } from "../../core/units.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Hold, HoldCodesOf } from "../../model/reports/hold-catalogue.ts";
import type { NodeMessage, NodeOrder } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { HoldRules, OrderWait } from "./hold-rules.ts";
import { entriesOf, nextEnd } from "./hold-rules.ts";

type OrderMessage = Extract<NodeMessage, { t: "order" }>;

interface WaitingOrder {
  readonly from: string;
  readonly message: OrderMessage;
  readonly code: HoldCodesOf<"orders">;
  readonly wait: OrderWait;
}

export interface OrderPorts<Facts> {
  readonly rules: HoldRules<Facts>["orders"];
  readonly facts: Facts;
  readonly executor: OrderExecutor;
}

/** Applies the holds of `hold-list.ts` to the orders that this node receives, and tells its coordinator of them. */
export class WaitingOrders<Facts> {
  readonly #node: ThisNode;
  readonly #ports: OrderPorts<Facts>;
  #waiting: WaitingOrder[] = [];
  /** The holds that the coordinator last got, in JSON. */
  #told = "[]";

  constructor(node: ThisNode, ports: OrderPorts<Facts>) {
    this.#node = node;
    this.#ports = ports;
  }

  /** Executes, keeps or refuses an order. */
  receive(from: string, message: OrderMessage): void {
    const { by, order } = message;
    for (const [code, rule] of entriesOf(this.#ports.rules)) {
      const wait = rule(this.#ports.facts, order);
      if (wait === undefined) continue;
      if (wait.refusal === undefined) this.#waiting.push({ from, message, code, wait });
      else if (order.kind === "execute") {
        const detail = `${this.#node.self} ${wait.refusal}`;
        this.#node.send(from, { t: "done", by, key: order.request.key, ok: false, detail });
      }
      return;
    }
    this.#node.events.add("member", { kind: "order", from, by, order });
  }

  has(code: HoldCodesOf<"orders">): boolean {
    return this.#waiting.some((each) => each.code === code);
  }

  /** The keys of the orders that are accepted but not begun, for a coordinator that collects the status. */
  collected(): string[] {
    this.#told = "[]";
    return this.#valid().flatMap(({ message }) => requestOf(message.order)?.key ?? []);
  }

  reconcile(): void {
    if (this.#waiting.length === 0 && this.#told === "[]") return;
    const { rules, facts, executor } = this.#ports;
    const waiting = this.#valid();
    this.#waiting = [];
    for (const each of waiting) {
      if (rules[each.code](facts, each.message.order) !== undefined) this.#waiting.push(each);
      else this.receive(each.from, each.message);
    }
    const holds = this.#holds();
    const text = JSON.stringify(holds);
    if (text !== this.#told && executor.coordinator !== undefined)
      this.#node.send(executor.coordinator, { t: "holds", holds });
    this.#told = text;
  }

  nextDeadline(): Instant | undefined {
    const { rules, facts } = this.#ports;
    const waits = this.#waiting.map(({ code, message }) => rules[code](facts, message.order));
    return nextEnd(this.#node.now, waits);
  }

  #valid(): WaitingOrder[] {
    return this.#waiting.filter(({ wait }) => wait.isObsolete?.() !== true);
  }

  #holds(): Hold[] {
    return [...new Set(this.#waiting.map(({ code }) => code))].map((code) => {
      const ids = this.#waiting.flatMap((each) => {
        const request = each.code === code ? requestOf(each.message.order) : undefined;
        return request === undefined ? [] : resourceIdOf(request.resource);
      });
      return { code, nodes: [this.#node.self], resources: [...new Set(ids)].sort() };
    });
  }
}

function requestOf(order: NodeOrder): { key: string; resource: string } | undefined {
  return order.kind === "execute" ? order.request : undefined;
}
