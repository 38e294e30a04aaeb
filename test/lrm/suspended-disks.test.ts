import { expect, test } from "vitest";
import { OCF } from "../../src/model/agents/exit-code.ts";
import { Bench } from "./bench.ts";

const FAILURE = "result web.monitor/10000 rc=1 status=2";

function withSuspended(users: string) {
  const bench = new Bench();
  bench.execute("start");
  bench.done("web.start", OCF.success);
  bench.execute("monitor/10000");
  bench.done("web.monitor", OCF.success);
  const report = (value: string | undefined) =>
    bench.step({ kind: "set-attribute", name: "paceline-suspended-disk", value });
  report(users);
  const timeOut = () => {
    bench.pass(10_000);
    return bench.done("web.monitor", OCF.genericError, { reason: "timeout" });
  };
  return { bench, report, timeOut };
}

test("a monitor's failure counts only after its disk has resumed I/O", () => {
  const { bench, report, timeOut } = withSuspended("files web");
  expect([...timeOut(), ...timeOut()]).toEqual([]);
  report(undefined);
  expect(bench.attributes()).toEqual({});
  expect(timeOut()).toEqual([FAILURE]);
});

test("the failure of a resource that does not use the disk counts at once", () => {
  expect(withSuspended("files web2").timeOut()).toEqual([FAILURE]);
});
