import { expect, test } from "vitest";
import { Bench } from "./bench.ts";

const unit = (state: "up" | "down") => ({ kind: "unit-state", resources: ["web"], state }) as const;

test("the end of a unit runs its monitor at once, or again if it is running", () => {
  const bench = new Bench();
  bench.execute("start");
  bench.done("web.start", 0);
  bench.execute("monitor/10000");
  bench.done("web.monitor", 0);
  expect(bench.step(unit("up"))).toEqual([]);
  expect(bench.step(unit("down"))).toEqual(["run web.monitor"]);
  bench.step(unit("down"));
  expect(bench.done("web.monitor", 0)).toEqual(["run web.monitor"]);
  bench.done("web.monitor", 7);
  expect(bench.step(unit("down"))).toEqual([]);
});

test("a unit that the cluster did not start causes one probe for each of its starts", () => {
  const bench = new Bench();
  const needsProbe = (["up", "up", "down", "up"] as const).map((state) => {
    bench.execute("monitor", { expectedRc: 7 });
    bench.done("web.monitor", 7);
    bench.step(unit(state));
    return bench.history().length === 0;
  });
  expect(needsProbe).toEqual([true, false, false, true]);
});
