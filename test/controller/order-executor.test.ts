import { expect, test } from "vitest";
import type { NodeOrder } from "../../src/controller/contracts/node-message.ts";
import { OrderExecutor } from "../../src/controller/state/order-executor.ts";
import { Bench } from "../lrm/bench.ts";

test("an order of a later release is told and does no harm", () => {
  const executor = new OrderExecutor(new Bench().manager);
  const by = { term: 1, acting: false };
  executor.collect(0, "node2", by);
  const order = { kind: "dance", term: 1 } as unknown as NodeOrder;
  expect(executor.order(0, "node2", by, order)).toMatchObject([{ event: "order-unknown" }]);
});
