import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

function planOf(...lines: string[]) {
  const cluster = new SmallCluster();
  for (const line of ["primitive web", "primitive db", ...lines]) cluster.line(line);
  const { actions, notices } = plan(cluster.definition(), cluster.status(), NOW_SECONDS * 1000);
  const changes = actions
    .filter(({ kind, operation }) => kind === "resource" && ["start", "stop"].includes(operation))
    .map(({ operation, resource, node }) => `${operation} ${resource} ${node}`);
  return { changes, notices: notices.map(({ code }) => code) };
}

const RUNNING = ["is web started a", "is db started a", "location db a INFINITY"];
const APART = "colocation webs with db -INFINITY instance=0";

test.each(["nodes a", "nodes a b"])(
  "a colocation of one interchangeable instance is ignored and reported (%s)",
  (nodes) => {
    const { changes, notices } = planOf(nodes, "clone webs web", ...RUNNING, APART);
    expect(changes.filter((each) => each.endsWith(" a"))).toEqual([]);
    expect(notices).toEqual(["constraint-ignored"]);
  },
);

test("a colocation of the only instance applies", () => {
  const { changes } = planOf("nodes a b", "clone webs web clone-max=1", ...RUNNING, APART);
  expect(changes).toEqual(["stop web:0 a", "start web:0 b"]);
});

test.each([
  ["false", []],
  ["true", ["start web:1 b"]],
])("with globally-unique=%s, an order that blocks instance 0 leaves %j", (isUnique, expected) => {
  const clone = `clone webs web globally-unique=${isUnique}`;
  const blocked = ["location db a -INFINITY", "location db b -INFINITY"];
  const { changes } = planOf("nodes a b", clone, ...blocked, "order db then webs thenInstance=0");
  expect(changes).toEqual(expected);
});
