import { expect, test } from "vitest";
import type { DefinitionVersion } from "../../src/model/cluster/cib.ts";
import type { ControlReply, WhatIfReport, WhatIfRequest } from "../../src/model/reports/control.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, busyHostOf, clusterAtHome, dcOf, HOME, statusOf } from "./small-cluster.ts";

type What = Omit<WhatIfRequest, "method">;

function ask(cluster: SimulatedCluster, what: What): ControlReply | undefined {
  return asked(cluster, { method: "what-if", ...what });
}

function told(cluster: SimulatedCluster, what: What): WhatIfReport {
  const reply = ask(cluster, what);
  expect(reply).toMatchObject({ ok: true });
  return (reply as Extract<ControlReply, { ok: true }>).result as WhatIfReport;
}

/** Where a plan would have r1. */
function placeOf({ changes }: WhatIfReport): string | undefined {
  const row = changes.find(({ resource }) => resource === "r1");
  return row?.to ?? row?.node;
}

test("what would come of a node's death is what comes of it, in about that time", () => {
  const cluster = clusterAtHome();
  const before = statusOf(cluster);
  const report = told(cluster, { lost: HOME });
  const place = placeOf(report);
  expect([undefined, HOME]).not.toContain(place);
  expect(report).toMatchObject({ quorate: true, unmeasured: [] });
  expect(report.phases.map(({ phase }) => phase)).toEqual(["detection", "recovery"]);
  expect(statusOf(cluster).resources).toEqual(before.resources);
  cluster.host(HOME).powerOff();
  const withinMs = report.phases.reduce((sum, { ms }) => sum + ms, 0);
  const isBack = () =>
    cluster
      .host(place ?? "")
      .world.active()
      .has("r1");
  expect(cluster.runUntil(isBack, 2 * withinMs + 1_000)).toBe(true);
});

test("the last nodes that keep quorum are told of", () => {
  const cluster = clusterAtHome();
  const other = cluster.hosts.find((host) => host.name !== HOME && host !== dcOf(cluster))!;
  other.powerOff();
  cluster.runFor(10_000);
  expect(told(cluster, { lost: HOME })).toMatchObject({ quorate: false });
  expect(ask(cluster, { lost: other.name })).toMatchObject({ ok: false, code: "NODE_OFFLINE" });
  expect(ask(cluster, { lost: "node11" })).toMatchObject({ ok: false, code: "UNKNOWN_NODE" });
});

test("an override is tried on paper, and so is its end", () => {
  const cluster = clusterAtHome();
  const standby = { id: `standby:${HOME}`, kind: "standby", target: HOME, author: "jo" } as const;
  const place = placeOf(told(cluster, { override: standby }));
  expect([undefined, HOME]).not.toContain(place);
  cluster.runFor(5_000);
  expect(busyHostOf(cluster).name).toBe(HOME);
  expect(asked(cluster, { method: "override-set", override: standby })).toMatchObject({ ok: true });
  cluster.runFor(5_000);
  expect(busyHostOf(cluster).name).toBe(place);
  expect(placeOf(told(cluster, { remove: [standby.id] }))).toBe(HOME);
  const unknown = { ...standby, id: "standby:node11", target: "node11" };
  expect(ask(cluster, { override: unknown })).toMatchObject({ ok: false, code: "UNKNOWN_NODE" });
});

test("a cleanup is tried on paper: what failed may go back", () => {
  const cluster = clusterAtHome();
  const shown = asked(cluster, { method: "config-show" });
  const { text } = (shown as { result: DefinitionVersion }).result;
  const once = text.replace("meta: {", "meta: { migration-threshold: 1,");
  expect(asked(cluster, { method: "config-apply", text: once, author: "jo" })).toMatchObject({
    ok: true,
  });
  cluster.runFor(5_000);
  cluster.host(HOME).world.kill("r1");
  expect(
    cluster.runUntil(() => ![undefined, HOME].includes(busyHostOf(cluster)?.name), 20_000),
  ).toBe(true);
  expect(placeOf(told(cluster, { cleanup: { resource: "r1" } }))).toBe(HOME);
  expect(told(cluster, {}).changes).toEqual([]);
});
