import { expect, test } from "vitest";
import type { ControlRequest } from "../../src/model/reports/control.ts";
import { changeoverCluster, writer } from "./changeover-cluster.ts";
import { asked, profileOf, smallCluster, smallDefinition, statusOf } from "./small-cluster.ts";

const NAMES = ["node1", "node2", "node3"];
const dummies = (...ids: string[]): string[] => ids.map((id) => writer(id, id));

/** Three nodes without preferences. */
function running(resources: readonly string[]) {
  const textOf = (lines: readonly string[]): string =>
    smallDefinition(NAMES, { resources: `  ${lines.join("\n  ")}\n` });
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => textOf(resources));
  cluster.startAll();
  cluster.runFor(5_000);
  const ask = (request: ControlRequest) => {
    const reply = asked(cluster, request);
    cluster.runFor(1_500);
    return reply;
  };
  return {
    cluster,
    ask,
    apply: (next: readonly string[]) =>
      ask({ method: "config-apply", text: textOf(next), author: "ann" }),
    loads: () => cluster.hosts.map(({ world }) => world.active().size).sort(),
  };
}

test.each([
  ["a group", ["db: { group: [fs, server2] }"]],
  ["a cloned group", ["db: { group: [fs, server2] }", "all: { clone: db }"]],
])("a primitive stops when its name passes to %s", (_, collectives) => {
  const { apply, expectInOrder } = changeoverCluster({ resources: [writer("db", "data")] });
  apply({ resources: [writer("fs", "disk"), writer("server2", "data"), ...collectives] });
  expectInOrder(["ended stop db node1", "monitor server2 node1"]);
});

test("the plan for a former clone shows its stop on every node", () => {
  const { apply } = changeoverCluster({ resources: [writer("a", "x"), "set: { clone: a }"] });
  const { changes } = apply({ resources: [writer("a", "y")] });
  expect(changes.map(({ from }) => from).sort()).toEqual(["node1", "node2"]);
});

test("an edit is refused if it requires unfencing that no device provides", () => {
  const reply = running(dummies("a")).apply([writer("a", "a", "meta: { requires: unfencing }")]);
  expect(reply).toMatchObject({ code: "CERTAIN_OUTAGE" });
});

test.each(["standby", "reboot"])("balancing pauses from an edit until a %s", (event) => {
  const { cluster, apply, ask, loads } = running(dummies("a", "b", "c", "d"));
  apply(dummies("a", "d"));
  expect(loads()).toEqual([0, 0, 2]);
  if (event === "standby") {
    const override = {
      id: "standby:node3",
      kind: "standby",
      target: "node3",
      author: "ann",
    } as const;
    ask({ method: "override-set", override });
  } else ask({ method: "fence", action: "reboot", target: "node3", author: "ann" });
  expect(cluster.runUntil(() => loads().join() === "0,1,1", 20_000)).toBe(true);
});

test("a cloned group with a blocked member settles", () => {
  const { cluster, apply } = running([...dummies("a"), "g: { group: [a] }", "c: { clone: g }"]);
  for (const { world } of cluster.hosts) {
    world.faults = (_, id, action) =>
      id === "b" && action !== "monitor" ? { kind: "fail", rc: 1 } : undefined;
  }
  apply([...dummies("a", "b"), "g: { group: [a, b] }", "c: { clone: g }"]);
  expect(statusOf(cluster).transition.state).toBe("idle");
  expect(cluster.trace.lines().filter((line) => line.includes("probe-found"))).toEqual([]);
});
