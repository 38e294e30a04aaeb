import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { newWatch } from "../../src/controller/revert/new-watch.ts";
import { WatchJudge } from "../../src/controller/revert/watch-judge.ts";
import type { Plan } from "../../src/model/reports/plan.ts";
import type { ServiceReport } from "../../src/model/reports/service-report.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import { NOW, report, resource, STOPPED } from "../cli/report-fixture.ts";

const TEXT = `cluster: shop
nodes: { node1: 10.0.0.1 }
checks: { ok: { command: /bin/true } }
resources:
  ip: { agent: dummy, requires: [ok] }
  db: { agent: ocf:pacemaker:Stateful }
  dbs: { clone: db, meta: { promotable: true }, requires: [ok] }
services:
  web: { listen: "10.0.0.100:80", servers: { a: "10.0.1.1:80" } }
`;

const IDLE: Plan = { actions: [], placements: [], summary: [], notices: [] };

const ip = (more = {}): StatusReport => report({ resources: [resource("ip", more)] });
const db = (role: "Promoted" | "Unpromoted"): StatusReport =>
  report({ resources: [resource("db", { role })] });
const web = (working: number): StatusReport =>
  report({
    resources: [],
    services: [{ name: "web", working, quorum: 1, servers: [{}] } as unknown as ServiceReport],
  });

test.each([
  ["ip did not return", "/bin/true", "/bin/false", ip(), ip(STOPPED)],
  ["db has no promoted instance", "/bin/true", "/bin/false", db("Promoted"), db("Unpromoted")],
  ["service web did not return: 0 of 1 servers work", "1.1:80", "1.1:81", web(1), web(0)],
])("an outage that no plan shows: %s", (reason, from, to, well, down) => {
  const { definition: old, diagnostics } = loadDefinition(TEXT);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const next = loadDefinition(TEXT.replace(from, to)).definition!;
  const verdicts = (before: StatusReport, last: StatusReport) => {
    const judge = new WatchJudge(
      newWatch(old!, next, { status: before, plan: IDLE }, []),
      NOW,
      next.policy,
    );
    return [
      judge.judge(0, down, true),
      judge.judge(1_000, last, true),
      judge.judge(200_000, last, true),
    ];
  };
  expect(verdicts(well, down)).toEqual([undefined, undefined, { state: "reverting", reason }]);
  expect(verdicts(well, well)).toEqual([undefined, undefined, { state: "kept" }]);
  expect(verdicts(down, down).at(-1)).toEqual({ state: "kept" });
});
