import { expect, test } from "vitest";
import { OCF } from "../../src/model/agents/exit-code.ts";
import { Bench } from "./bench.ts";

function monitored(): Bench {
  const bench = new Bench();
  bench.execute("start");
  bench.done("web.start", OCF.success);
  bench.execute("monitor/10000");
  bench.done("web.monitor", OCF.success);
  return bench;
}

function unnoticedAfter(bench: Bench, ms: number, rc: number) {
  bench.pass(ms);
  bench.done("web.monitor", rc);
  return bench.outputs.flatMap((each) => (each.kind === "result" ? [each.result.unnoticedMs] : []));
}

test("only the first failure of a monitor is dated back to its last good run", () => {
  const bench = monitored();
  expect(unnoticedAfter(bench, 10_030, OCF.notRunning)).toEqual([10_030]);
  expect(unnoticedAfter(bench, 10_030, OCF.notRunning)).toEqual([undefined]);
});

test("a failure that systemd reports is dated by that report", () => {
  const bench = monitored();
  bench.pass(7_000);
  bench.step({ kind: "unit-state", resources: ["web"], state: "down" });
  expect(unnoticedAfter(bench, 30, OCF.notRunning)).toEqual([30]);
});
