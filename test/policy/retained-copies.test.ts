import { expect, test } from "vitest";
import { plan } from "../../src/policy/make-plan.ts";
import { NOW_SECONDS, SmallCluster } from "./planned-cluster.ts";

test("a single copy between two retained ones is not restarted under the later one", () => {
  const cluster = new SmallCluster();
  const lines = [
    "nodes node1 node2",
    ...["first", "fs", "db"].map((id) => `primitive ${id} multiple-active=stop_unexpected`),
    "group all first fs db",
    "is first started node1 node2",
    "is fs started node1",
    "is db started node1 node2",
  ];
  for (const line of lines) cluster.line(line);
  const { actions } = plan(
    { ...cluster.definition(), keepsMonitoredCopy: true },
    cluster.status(),
    NOW_SECONDS,
  );
  const stopOf = (id: string) =>
    actions.find(
      ({ resource, operation, node }) =>
        resource === id && operation === "stop" && node === "node1",
    );
  expect(stopOf("fs")?.after).toContain(stopOf("db")?.id);
});
