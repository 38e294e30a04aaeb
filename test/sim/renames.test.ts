import { expect, test } from "vitest";
import type { OverrideKind } from "../../src/model/cluster/cib.ts";
import { overrideId } from "../../src/model/cluster/override-id.ts";
import type { ApplyReport, ControlRequest } from "../../src/model/reports/control.ts";
import {
  asked,
  dcOf,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const thing = (id: string, state: string) =>
  `  ${id}: { agent: dummy, params: { state: /${state} } }\n`;

function applying(resources: string) {
  const text = smallDefinition(["node1", "node2", "node3"], { resources });
  return { method: "config-apply", text, author: "alice" } as const;
}

function running(resources: string) {
  const { cluster } = smallCluster(1, profileOf("calm", 3), () => applying(resources).text);
  cluster.startAll();
  cluster.runFor(8_000);
  const ask = <Result = ApplyReport>(request: ControlRequest): Result => {
    const reply = asked(cluster, request);
    if (!reply?.ok) throw new Error(reply?.message);
    return reply.result as Result;
  };
  const active = () => {
    cluster.runFor(4_000);
    return cluster.hosts.flatMap(({ world }) => [...world.active().keys()]).sort();
  };
  const override = (kind: OverrideKind, target: string) =>
    ask({
      method: "override-set",
      override: { id: overrideId(kind, target), kind, target, author: "bob" },
    });
  const overrides = () => statusOf(cluster).overrides.map(({ id }) => id);
  const record = (name: string) => ask<{ value: string }>({ method: "record", name }).value;
  return { cluster, ask, active, override, overrides, record };
}

function swapping(name: string, expected: string, value: string): ControlRequest {
  return { method: "record", name, swap: { expected, value } };
}

test("a group that was stopped by hand stays stopped through a rename and its rollback", () => {
  const { ask, active, override, overrides } = running(`${thing("a", "1")}  g: { group: [a] }\n`);
  expect(active()).toEqual(["a"]);
  override("stop", "g");
  expect(active()).toEqual([]);
  const report = ask(applying(`${thing("b", "1")}  h: { group: [b] }\n`));
  expect(report.changes).toEqual([]);
  expect(report.differences).toContain("override stop:g moves to h");
  expect([active(), overrides()]).toEqual([[], ["stop:h"]]);
  ask({ method: "config-rollback", version: 1, author: "alice" });
  expect([active(), overrides()]).toEqual([[], ["stop:g"]]);
});

test("an override follows two concurrent renames", () => {
  const { cluster, ask, active, override, overrides } = running(thing("a", "1"));
  override("stop", "a");
  dcOf(cluster).request(applying(thing("b", "1")), () => undefined);
  expect(ask(applying(thing("c", "1"))).version).toBe(3);
  expect([active(), overrides()]).toEqual([[], ["stop:c"]]);
});

test("what the old instance writes while it stops reaches the new one", () => {
  const { ask, active, record } = running(thing("a", "1"));
  const attribute = { method: "attribute", scope: "permanent", node: "node2" } as const;
  ask(swapping("a", "", "1"));
  ask({ ...attribute, action: "set", name: "a-data-status", value: "LATEST" });
  ask(applying(thing("b", "1")));
  ask(swapping("a", "1", "2"));
  expect(ask({ ...attribute, action: "get", name: "a-data-status" })).toMatchObject({
    value: "LATEST",
  });
  ask({ ...attribute, action: "delete", name: "a-data-status" });
  expect(ask({ ...attribute, action: "get", name: "b-data-status" })).toMatchObject({
    value: null,
  });
  expect([active(), record("b")]).toEqual([["b"], "2"]);
  ask(applying(thing("b", "1") + thing("a", "2")));
  expect([record("a"), record("b")]).toEqual(["", "2"]);
});

test("resources with records swap their names only while they are stopped", () => {
  const { ask, active, override, record } = running(thing("a", "1") + thing("b", "2"));
  for (const id of ["a", "b"]) ask(swapping(id, "", `of ${id}`));
  const swapped = applying(thing("b", "1") + thing("a", "2"));
  expect(() => ask(swapped)).toThrow("is running and has a record");
  for (const id of ["a", "b"]) override("stop", id);
  expect(active()).toEqual([]);
  ask(swapped);
  expect([record("a"), record("b")]).toEqual(["of b", "of a"]);
});

test("a running resource is not renamed while it is unmanaged, but its group is", () => {
  const { ask, active, override, overrides } = running(`${thing("a", "1")}  g: { group: [a] }\n`);
  override("unmanage", "g");
  expect(() => ask(applying(`${thing("b", "1")}  g: { group: [b] }\n`))).toThrow("needs a restart");
  ask(applying(`${thing("a", "1")}  h: { group: [a] }\n`));
  expect([active(), overrides()]).toEqual([["a"], ["unmanage:h"]]);
});
