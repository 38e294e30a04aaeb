import { expect, test } from "vitest";
import type { WhatIfReport } from "../../src/model/reports/control.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NodePair } from "./node-pair.ts";

const TEXT = `cluster: two
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { fencing-enabled: false }
resources:
  web: { agent: dummy }
`;

const STANDBY = { kind: "standby", target: "node1", id: "standby:node1", author: "ann" } as const;

test("what an override would change is said, and nothing is changed", () => {
  const running = new Set<string>();
  const pair = new NodePair(TEXT, undefined, (node, { action }) => {
    if (action === "start") running.add(node);
    return action === "monitor" && !running.has(node) ? 7 : 0;
  });
  pair.runFor(1_000, 10);
  const reply = pair.ask("node2", { method: "what-if", override: STANDBY });
  const { changes } = (reply?.ok ? reply.result : {}) as WhatIfReport;
  expect(changes).toMatchObject([{ action: "move", resource: "web", from: "node1", to: "node2" }]);
  pair.runFor(1_000, 10);
  const status = pair.ask("node1", { method: "status" });
  const report = (status?.ok ? status.result : undefined) as StatusReport | undefined;
  expect(report?.overrides).toEqual([]);
  expect(report?.resources.map(({ nodes }) => nodes)).toEqual([["node1"]]);
});

test("an override that would be refused is refused here, too", () => {
  const pair = new NodePair(TEXT);
  pair.runFor(1_000, 10);
  const override = { ...STANDBY, target: "node3", id: "standby:node3" };
  const reply = pair.ask("node1", { method: "what-if", override });
  expect(reply).toMatchObject({ ok: false, code: "UNKNOWN_NODE" });
});
