import { expect, test } from "vitest";
import { DECISION_INTERVALS, measureDecision } from "./decision-time.ts";

test("of 32 nodes the DC is lost: the others act as soon as it has had its time to let go", {
  timeout: 300_000,
}, () => {
  const intervalMs = 100;
  const { detectionMs, decisionMs } = measureDecision({
    seed: 1,
    nodes: 32,
    intervalMs,
    losesDc: true,
  });
  expect(detectionMs).toBeLessThan(3 * intervalMs);
  expect(decisionMs).toBeLessThan(DECISION_INTERVALS * intervalMs);
});
