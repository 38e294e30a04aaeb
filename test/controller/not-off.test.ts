import { expect, test } from "vitest";
import { survivalNote } from "../../src/controller/fencing/not-off.ts";

const FENCED = {
  id: "3-1",
  target: "node2",
  action: "off",
  requestedBy: "node1",
  reason: "node2 was lost",
  startedAt: 0,
  outcome: "succeeded",
} as const;

test("a node that is still heard after its fencing: the log says who was wrong, if anybody was", () => {
  expect(survivalNote({ ...FENCED, device: "ipmi" })).toMatchObject({
    level: "error",
    fields: { hint: expect.stringContaining("paceline fence test node2") },
  });
  const spared = survivalNote({ ...FENCED, device: "watchdog" });
  expect(spared).toMatchObject({ level: "info", fields: { node: "node2" } });
  expect(spared.message).toContain("its watchdog spared it");
  expect(survivalNote({ ...FENCED, outcome: "confirmed-by-operator" }).message).toContain(
    "node2 was confirmed to be off",
  );
});
