import { expect, test } from "vitest";
import type { NodeLoss } from "../../src/model/reports/node-loss.ts";
import { nodeLossWords } from "../../src/model/text/loss-words.ts";

function loss(node: string, ...stopped: string[]): NodeLoss {
  const gaps = stopped.map(
    (id) => ({ resources: [id], cause: "PLACEMENT", reason: "why" }) as const,
  );
  return { node, survives: false, pinned: [], gaps };
}

test.each([
  [[loss("node2", "a")], "the loss of node2 would stop a (why)"],
  [[loss("node2", "a", "b")], "the loss of node2 would stop a (why) and b (why)"],
  [
    [loss("node1", "a", "b"), loss("node2", "a", "b", "c", "d")],
    "the loss of node1 or node2 would stop a (why) and b (why); the loss of node2 would stop c (why); and 1 more",
  ],
])("the forecast names the same nodes once: %#", (losses, line) => {
  expect(nodeLossWords(losses)).toBe(line);
});
