import { describe, expect, test } from "vitest";
import type { WallTime } from "../../src/core/units.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

function stopsOf(lines: readonly string[]): string[] {
  const cluster = new SmallCluster();
  for (const line of ["nodes a b", ...lines]) cluster.line(line);
  const { actions } = plan(
    cluster.definition(),
    cluster.status(),
    (NOW_SECONDS * 1000) as WallTime,
  );
  return actions
    .flatMap(({ operation, resource, node }) =>
      operation === "stop" && resource === "web" ? `${node}` : [],
    )
    .sort();
}

describe.each([
  {
    cause: "on-fail: block",
    lines: ["primitive web monitor=10s monitor.on-fail=block", "is web started a", "failed web a"],
    nodes: ["a"],
  },
  {
    cause: "the failed stop of a later member of its group",
    lines: [
      "primitive web",
      "primitive job stop.on-fail=block",
      "group both web job",
      "is web started a",
      "is job started a",
      "is job stuck a",
    ],
    nodes: ["a"],
  },
  {
    cause: "multiple-active: block",
    lines: ["primitive web multiple-active=block", "is web started a", "is web started b"],
    nodes: ["a", "b"],
  },
  {
    cause: "loss-policy: freeze",
    lines: [
      "primitive web",
      "needs web site lossPolicy=freeze",
      "ticket site revoked",
      "is web started a",
    ],
    nodes: ["a"],
  },
])("a resource that is blocked by $cause", ({ lines, nodes }) => {
  test.each(["stop", "demote"])(
    "stops without quorum and fencing under no-quorum-policy: %s",
    (policy) => {
      expect(stopsOf([...lines, `options no-quorum-policy=${policy}`, "quorum lost"])).toEqual(
        nodes,
      );
    },
  );

  test.each([
    ["with quorum", []],
    ["with fencing", ["fencing", "quorum lost"]],
    ["under no-quorum-policy: freeze", ["options no-quorum-policy=freeze", "quorum lost"]],
  ])("keeps running %s", (_, more) => {
    expect(stopsOf([...lines, ...more])).toEqual([]);
  });
});
