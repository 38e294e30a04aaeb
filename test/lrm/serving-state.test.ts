import { expect, test } from "vitest";
import { reasonNotServing } from "../../src/lrm/serving-state.ts";
import { Bench } from "./bench.ts";

/** A step is OPERATION=CODE, an OPERATION that has not ended, or again=CODE for the next run of a monitor. */
test.each([
  ["start", "start is in progress"],
  ["start=1", "start failed"],
  ["start=0", undefined],
  ["monitor=8", undefined],
  ["start=0 reload", undefined],
  ["start=0 promote", "promote is in progress"],
  ["start=0 stop", "stop is in progress"],
  ["start=0 stop=1", "stop failed"],
  ["start=0 migrate_to=0", "it has migrated to another node"],
  ["monitor=7 migrate_from=0", undefined],
  ["start=0 monitor/1000", undefined],
  ["start=0 monitor/1000=190", undefined],
  ["start=0 monitor/1000=0 again=7", "monitor failed"],
  ["start=0 monitor/1000=7 again=0", undefined],
  ["start=0 monitor/1000=7 stop=0 start=0", undefined],
])("after %s, the reason is: %s", (steps, reason) => {
  const bench = new Bench();
  for (const [operation = "", code] of steps.split(" ").map((step) => step.split("="))) {
    if (operation === "again") bench.pass(1_000);
    else bench.execute(operation);
    if (code !== undefined) bench.done(bench.runs[0]!.label, Number(code));
  }
  expect(reasonNotServing(bench.manager.status().history[0])).toBe(reason);
});
