import { expect, test } from "vitest";
import { findShortfalls } from "../../src/health/redundancy.ts";
import type { Replication } from "../../src/model/agents/agent-report.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NOW, node, report, resource } from "../cli/report-fixture.ts";

const PRIMARY: Replication = { state: "primary", canTakeOver: false };

function database(replication?: Replication): Partial<StatusReport> {
  const instance = { resource: "db", clone: "dbs", promotable: true };
  return {
    resources: [
      resource("db:0", { ...instance, role: "Promoted", replication: PRIMARY }),
      resource("db:1", {
        ...instance,
        role: "Unpromoted",
        nodes: ["node2"],
        ...(replication && { replication }),
      }),
    ],
  };
}

const second = (more: Parameters<typeof node>[1]) => ({
  nodes: [node("node1"), node("node2", more)],
});
const byHand = (kind: "ban" | "migrate" | "stop") => ({
  overrides: [{ id: `${kind}:db`, kind, target: "db", node: "node2", author: "ann", at: NOW }],
});

test.each<[string, Partial<StatusReport>, string | undefined]>([
  ["a healthy cluster", {}, undefined],
  ["a replica that follows", database({ state: "following", canTakeOver: true }), undefined],
  ["a move to a node", byHand("migrate"), undefined],
  ["a stop by hand", byHand("stop"), undefined],
  ["a standby that the definition has", second({ state: "standby" }), undefined],
  ["a node that has left", second({ state: "offline", why: { code: "LEFT" } }), "node2 is offline"],
  [
    "a daemon that restarts",
    second({ why: { code: "RESTARTING", leftMs: 5_000 } }),
    "node2 is not ready",
  ],
  ["a vote that does not count", { quorum: { ...report().quorum, votes: 1 } }, "do not count yet"],
  ["a ban", byHand("ban"), "db is banned from node2"],
  [
    "a replica that catches up",
    database({ state: "catching-up", canTakeOver: false }),
    "db on node2 is catching up",
  ],
  ["a replica that has not reported", database(), "db on node2 has not reported"],
  [
    "an unready node",
    second({ attributes: { "paceline-unready-db": "true" } }),
    "not ready to take over db",
  ],
])("the redundancy with %s", (_name, state, missing) => {
  const texts = findShortfalls(report(state)).map(({ text }) => text);
  expect(texts.slice(0, 1)).toEqual(
    missing === undefined ? [] : [expect.stringContaining(missing)],
  );
});
