import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ControlMethod, TimelineEntry } from "../../src/model/reports/control.ts";
import type { SummaryRow } from "../../src/model/reports/plan.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW, report, resource, STOPPED } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const STOP: SummaryRow = { action: "stop", resource: "fs", node: "node1", fromRole: "Started" };
const FENCING = {
  id: "2-1",
  target: "node1",
  action: "reboot",
  outcome: "succeeded",
  reason: "a stop failed",
  startedAt: NOW,
};

/** Each line is an operation, a resource, a node, and optionally `failed`. */
function timeline(...lines: string[]): TimelineEntry[] {
  return lines.map((message, number) => {
    const [operation = "", resource = "", node = "", failed] = message.split(" ");
    return {
      at: NOW,
      number,
      phase: failed ? "fault" : "change",
      message,
      operation,
      resource,
      node,
    };
  });
}

function answer(method: ControlMethod, first: unknown, later: unknown = first): void {
  const isFirst = (): boolean =>
    daemon.requests.filter((each) => each.method === method).length === 1;
  Object.defineProperty(daemon.answers, method, {
    get: () => ({ ok: true, result: isFirst() ? first : later }),
  });
}

function apply(flags: string, changes: readonly SummaryRow[], more: object = {}) {
  const file = join(daemon.runDir, "cluster.yaml");
  writeFileSync(file, "cluster: shop\nnodes: { node1: 10.0.0.1 }\n");
  answer("config-apply", { version: 2, unchanged: false, warnings: [], changes, ...more });
  return run(`config apply ${file} ${flags}`);
}

test("names only the new actions that the plan did not show", async () => {
  const move = {
    action: "move",
    resource: "db:0",
    from: "node1",
    to: "node2",
    fromRole: "Promoted",
    toRole: "Promoted",
  } as const;
  const planned = ["demote db:1 node1", "stop db:1 node1", "start db node2", "promote db node2"];
  const extra = ["stop web node1", "start db node2"];
  answer(
    "timeline",
    timeline("start old node1"),
    timeline("start old node1", ...planned, ...extra),
  );
  answer("fence-history", [FENCING]);
  const { exit, out } = await apply("--wait --json", [move]);
  expect(exit).toBe(0);
  expect(JSON.parse(out).unplanned).toMatchObject(extra.map((message) => ({ message })));
});

test("fails after a fencing, although the cluster is healthy again", async () => {
  answer("fence-history", [], [FENCING]);
  const { exit, out } = await apply("--wait", [STOP]);
  expect(exit).toBe(1);
  expect(out).toContain("not in the plan:\n  node1 was fenced: a stop failed\n");
});

test("an override reports a fencing in its JSON error", async () => {
  answer("fence-history", [], [FENCING]);
  const { out } = await run("node maintenance node2 --wait --json");
  expect(JSON.parse(out).error).toMatchObject({
    code: "UNPLANNED_FENCING",
    unplanned: [{ action: "fence", node: "node1" }],
  });
});

test("fails after a failed stop of a removed resource", async () => {
  answer("timeline", [], timeline("stop fs node1 failed"));
  expect(await apply("--wait", [STOP])).toMatchObject({
    exit: 1,
    err: expect.stringContaining("STOP_FAILED"),
  });
});

test.each([
  ["Promoted", "10s", 0],
  ["Unpromoted", "1s", 1],
] as const)("waits for a new instance, which ends as %s", async (role, timeout, exit) => {
  const row = resource("db:0", {
    resource: "db",
    clone: "dbs",
    promotable: true,
    role: "Unpromoted",
    since: NOW,
  });
  const hasWaitedTwice = (): boolean =>
    daemon.requests.filter(({ method }) => method === "wait").length > 1;
  Object.defineProperty(daemon.answers, "status", {
    get: () => ({
      ok: true,
      result: report({ resources: [hasWaitedTwice() ? { ...row, role } : row] }),
    }),
  });
  expect((await apply(`--wait ${timeout}`, [])).exit).toBe(exit);
});

test.each([
  ["kept", {}, 0, "version 2 is kept"],
  ["reverted", {}, 8, "version 3 restores version 1"],
  ["reverted", STOPPED, 1, "db did not return either"],
  ["not-reverted", STOPPED, 1, "could not be rolled back"],
  ["superseded", {}, 6, "was replaced"],
  ["watching", {}, 7, "the DC still rolls"],
])("--revert-on-failure reports the state %s with %j", async (state, row, exit, words) => {
  const watch = { state: "watching", resources: [{ id: "db" }], services: [], observeMs: 0 };
  daemon.status = report({ resources: [resource("db", row)] });
  answer("config-history", [{ version: 2, watch: { ...watch, state } }]);
  const result = await apply("--revert-on-failure --wait 500ms", [], { watch });
  expect(result.out + result.err).toContain(words);
  expect(result.exit).toBe(exit);
});
