import { expect, test } from "vitest";
import { encodeMessage } from "../../src/controller/contracts/node-message.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NodePair } from "./node-pair.ts";

const TEXT = `cluster: two
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { fencing-enabled: false }
`;

test("a definition with standing-orders waits until every member can read it", () => {
  const text = TEXT.replace("false }", "false, standing-orders: true }");
  const APPLY = { method: "config-apply", text, author: "ann", dryRun: true } as const;
  const pair = new NodePair(TEXT);
  pair.runFor(1_000, 10);
  expect(pair.ask("node1", APPLY)).toMatchObject({ ok: true });

  // A daemon of an earlier release lists no features.
  const asked = pair.ask("node1", { method: "status" });
  const { dc, term } = (asked?.ok ? asked.result : {}) as StatusReport;
  const older = dc === "node1" ? "node2" : "node1";
  const empty = { revision: 1_000, attributes: {}, history: [], inFlight: [] };
  const status = { node: older, incarnation: 1, ...empty };
  const payload = encodeMessage({ t: "status", by: { term, acting: false }, status });
  const event = { kind: "message", node: older, incarnation: 1, payload, at: pair.now } as const;
  pair.give(dc ?? "", { kind: "peer", event });
  pair.runFor(10);
  expect(pair.ask(dc ?? "", APPLY)).toMatchObject({
    code: "UNSUPPORTED",
    message: `${older} can't read standing-orders yet: the daemon there runs an earlier release`,
  });
});
