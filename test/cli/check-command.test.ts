import { beforeEach, expect, test } from "vitest";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { node, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();
const MOVE: SummaryRow = { action: "move", resource: "vip", from: "node1", to: "node2" };

function define(check: string): void {
  const text = `cluster: c\nnodes: { n1: 10.0.0.1 }\nresources: {}\nchecks: { app: ${check} }\n`;
  daemon.answers["config-show"] = { ok: true, result: { text } };
}

beforeEach(() => {
  const features = ["what-if", "what-if-attribute"] as const;
  daemon.status = report({ nodes: [node("node1", { isDc: true, features }), node("node2")] });
  const result = { changes: [MOVE], quorate: true, phases: [], unmeasured: [] };
  daemon.answers["what-if"] = { ok: true, result };
});

test("a check that fails: what it says itself, and what would follow", async () => {
  define("{ command: exit 3, weight: 5 }");
  const { exit, out } = await run("check test app");
  expect(exit).toBe(1);
  expect(out).toMatch(
    /^app: FAILS on node1: exit code 3\nit took .+\nif this result persists:\n *move +vip +node1 → node2\n$/,
  );
  const asked = daemon.requests.flatMap((each) => (each.method === "what-if" ? each : []));
  expect(asked[0]?.attribute).toEqual({ node: "node1", name: "app", value: "0" });
});

test("a check that is slower than its interval: the reason, and the setting to change", async () => {
  define("{ command: sleep 30, interval: 200ms }");
  const { exit, out } = await run("check test app");
  expect(exit).toBe(1);
  expect(out).toContain("app: FAILS on node1: it had not ended after its timeout of 200 ms\n");
  expect(out).toContain("set `timeout` under checks.app, and an `interval`");
});

test("a check that passes: also what would follow if it failed", async () => {
  define('{ command: "true", weight: 5, attribute: apps }');
  const { exit, out } = await run("check test app");
  expect({ exit, lines: out.split("\n")[0] }).toEqual({ exit: 0, lines: "app: passes on node1" });
  expect(out).toContain("if it failed here:\n");
  const asked = daemon.requests.flatMap((each) => (each.method === "what-if" ? each : []));
  expect(asked.map(({ attribute }) => attribute?.value)).toEqual(["5", "0"]);
  const { out: json } = await run("--json check test app");
  expect(JSON.parse(json)).toMatchObject({ check: "app", passed: true, changes: [MOVE] });
});

test("what moves only after a while is told, too", async () => {
  define('{ command: "true" }');
  const later = [{ resource: "vip", to: "node2", afterMs: 300_000 }];
  const result = { changes: [], later, quorate: true, phases: [], unmeasured: [] };
  daemon.answers["what-if"] = { ok: true, result };
  const { out } = await run("check test app");
  expect(out).toContain("if it failed here:\n  vip goes to node2 after 5 min\n");
});

test("a wrong name gets the right ones", async () => {
  define("{ command: exit 3 }");
  const { exit, err } = await run("check test ap");
  expect({ exit, isNamed: err.includes("did you mean app?") }).toEqual({ exit: 1, isNamed: true });
});
