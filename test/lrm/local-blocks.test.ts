import { expect, test } from "vitest";
import { reportsOf } from "../../src/cib/record-access.ts";
import { RECORDS } from "../../src/cib/records.ts";
import { Bench } from "./bench.ts";

function blocked(): { bench: Bench; id: string } {
  const bench = new Bench();
  for (const operation of ["start", "stop"]) {
    bench.execute(operation, { isUntried: true });
    bench.done(`web.${operation}`, 1);
  }
  return { bench, id: reportsOf(bench.attributes(), RECORDS.ownBlock)[0]![1].id };
}

test("a blocked instance counts as active until the CIB has that very block", () => {
  const { bench, id } = blocked();
  bench.step({ kind: "blocks-recorded", ids: ["earlier"] });
  expect(bench.manager.activeResources()).toEqual(["web"]);
  bench.step({ kind: "blocks-recorded", ids: [id] });
  expect(bench.step({ kind: "stop-all", reason: "it is leaving" })).toEqual(["all-stopped -"]);
});

test("neither a probe nor the confirmation of an earlier block ends a block", () => {
  const { bench } = blocked();
  bench.execute("monitor", { expectedRc: 7 });
  bench.done("web.monitor", 7);
  bench.step({ kind: "unblock", resource: "web", id: "earlier", confirmedBy: "jo" });
  expect(reportsOf(bench.attributes(), RECORDS.ownBlock)).toHaveLength(1);
});

test("a retry that fails after the confirmation leaves no failed stop to fence for", () => {
  const { bench, id } = blocked();
  bench.step({ kind: "unblock", resource: "web", id });
  bench.step({ kind: "unblock", resource: "web", id, confirmedBy: "jo" });
  bench.done("web.stop", 1);
  expect([bench.history(), bench.attributes()]).toEqual([[], {}]);
});

test("after a failed reload, the stop has the parameters that ran, and does not block", () => {
  const bench = new Bench();
  bench.execute("start", { params: { device: "eth0" }, isUntried: true });
  bench.done("web.start", 0);
  const typo = { params: { device: "eht0" }, digest: "d2" };
  bench.execute("reload-agent", typo);
  bench.done(bench.runs.at(-1)!.label, 1);
  bench.execute("stop", { ...typo, isUntried: true });
  expect(bench.outputs.find(({ kind }) => kind === "run")).toMatchObject({
    command: { params: { device: "eth0" } },
  });
  bench.done("web.stop", 1);
  expect(reportsOf(bench.attributes(), RECORDS.ownBlock)).toEqual([]);
});
