import { execFileSync } from "node:child_process";
import { chmodSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { TimelineEntry } from "../../src/model/reports/control.ts";
import { shareText } from "../../src/views/reports/availability-view.ts";
import { fakeDaemon, paceline } from "./fake-daemon.ts";
import { NOW, node, report, resource } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

const incident = "i";
const TIMELINE: readonly TimelineEntry[] = [
  { at: NOW - 7_200_000, phase: "note", message: "definition 4 is in force, by <b>ann</b>" },
  { at: NOW - 3_600_000, incident, phase: "fault", node: "node3", message: "last heartbeat <b>" },
  {
    ...{ at: NOW - 3_599_000, incident, phase: "recovery", node: "node1" },
    ...{ resource: "db", operation: "start", message: "db started on node1" },
  },
  { at: NOW - 3_598_500, incident, phase: "stable", message: "all is settled" },
];

beforeEach(() => {
  daemon.answers = { timeline: { ok: true, result: TIMELINE } };
});

test("report tells how available each resource was, and how far back that is known", async () => {
  const { exit, out } = await run("report --since 1d");
  expect(exit).toBe(0);
  expect(out).toContain(
    "shop: the last 2 h, since 01:12:45; the timeline does not reach back further\n",
  );
  expect(out).toMatch(/db +99\.986 % +down once, for 1 s\n/);
  expect(out).toMatch(/web-ip +100 % +never down\n/);
  expect(out).toMatch(/1 failover; recovered after 1\.5 s on average\n.*failover.*recovery 1 s/);
  expect(JSON.parse((await run("report --json")).out)).toMatchObject({
    ...{ cluster: "shop", from: NOW - 7_200_000, isWhole: false, failovers: 1 },
  });
});

test("as a page, names and messages stay text", async () => {
  const { exit, out } = await run("report --html");
  expect(exit).toBe(0);
  expect(out).toContain("<td>last heartbeat &lt;b&gt;</td>");
  expect(out).not.toContain("<b>");
  expect(out).toContain("Nov 21 2026 03:12:45");
  expect((await run("report --html --json")).exit).toBe(2);
});

test.each([
  [1, "100 %"],
  [0.9999, "99.990 %"],
  [0.9999999999, "99.9999999 %"],
  [0.99951, "99.951 %"],
  [0.975, "97.5 %"],
  [0, "0.0 %"],
])("%d is shown as %s: never more nines than there are", (share, text) => {
  expect(shareText(share)).toBe(text);
});

test("status tells on request how long each resource may be down at worst", async () => {
  const parts = [
    { part: "detection", ms: 400 },
    { part: "fencing", ms: 3_000, isMeasured: true },
  ] as const;
  const failover = { nodeLost: { ms: 3_400, largest: "fencing", parts } } as const;
  const worstFailover = { nodeLost: { ms: 50_000, largest: "fencing", parts: [] } } as const;
  daemon.status = report({ resources: [resource("db", { failover, worstFailover })] });
  expect((await run("status")).out).not.toContain("Down at worst");
  expect((await run("status --verbose")).out).toMatch(
    /Down at worst, .*\n {2}db {2}if its node is lost: 50 s .*\n\nExpected outage.*\n {2}db {2}if its node is lost: 3\.4 s \(fencing 3 s\) {2}if it fails: nothing monitors it\n/,
  );
});

describe("report --bundle", () => {
  let dir: string;
  let path: string | undefined;

  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), "paceline-bundle-"));
    path = process.env["PATH"];
    writeFileSync(
      join(dir, "journalctl"),
      '#!/bin/sh\necho "$@: login with password=hunter2 failed"\n',
    );
    chmodSync(join(dir, "journalctl"), 0o755);
    process.env["PATH"] = `${dir}:${path}`;
  });
  afterEach(() => {
    process.env["PATH"] = path;
    rmSync(dir, { recursive: true, force: true });
  });

  const unpacked = (file: string, name: string): string =>
    execFileSync("tar", ["-xzOf", file, name], { encoding: "utf8" });

  test("is an archive of all that helps, without the secrets of the definition", async () => {
    const text = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
resources:
  db: { agent: dummy, params: { password: hunter2, state: /run/db } }
`;
    const shown = { version: 4, author: "ann", at: NOW, text };
    daemon.answers["config-show"] = { ok: true, result: shown };
    const log = { text: "2026-11-21T01:00:00.000Z info  node: login with hunter2 failed\n" };
    const silent = { ok: false, code: "TIMED_OUT", message: "wit1 did not answer" } as const;
    Object.defineProperty(daemon.answers, "log", {
      get: () =>
        (daemon.requests.at(-1) as { node?: string }).node === "wit1"
          ? silent
          : { ok: true, result: log },
    });
    daemon.status = report({ nodes: [node("node1", { isDc: true }), node("node2"), node("wit1")] });
    const file = join(dir, "cluster.tar.gz");
    const { exit, out, err } = await run(["report", "--bundle", file]);
    expect(exit).toBe(0);
    expect(err).toMatch(/^missing: log of wit1: wit1 did not answer.*\n$/);
    expect(out).toContain("to collect the missing logs, run the same command on wit1\n");
    expect(statSync(file).mode & 0o777).toBe(0o600);
    const names = execFileSync("tar", ["-tzf", file], { encoding: "utf8" }).trim().split("\n");
    expect(names.map((name) => name.replace("paceline-node1/", "")).sort()).toEqual([
      ...["definition.yaml", "history.json", "history.txt", "log.txt", "missing.txt", "report.txt"],
      ...["status.json", "status.txt", "versions.txt"],
    ]);
    expect(execFileSync("tar", ["-xzOf", file], { encoding: "utf8" })).not.toContain("hunter2");
    expect(unpacked(file, "paceline-node1/definition.yaml")).toContain("state: /run/db");
    expect(JSON.parse(unpacked(file, "paceline-node1/history.json"))).toEqual(TIMELINE);
    // Ten minutes before and after the last incident.
    const from = NOW - 3_600_000 - 600_000;
    const span = { method: "log", from, to: NOW - 3_598_500 + 600_000 };
    const asked = daemon.requests.filter(({ method }) => method === "log");
    expect(asked).toEqual([span, { ...span, node: "node2" }, { ...span, node: "wit1" }]);
    const lines = unpacked(file, "paceline-node1/log.txt");
    expect(lines.match(/login with \*{6} failed/g)).toHaveLength(2);
    const again = await run(["report", "--bundle", file]);
    expect(again.exit).toBe(1);
    expect(again.err).toContain("already exists");
  });

  test("is written where no daemon answers, and says what is missing", async () => {
    const file = join(dir, "alone.tar.gz");
    const { exit, err } = await paceline("/nonexistent", ["report", "--bundle", file]);
    expect(exit).toBe(0);
    expect(err).toContain("missing: the cluster: ");
    expect(readFileSync(file).length).toBeGreaterThan(0);
    const [folder = ""] = execFileSync("tar", ["-tzf", file], { encoding: "utf8" }).split("/");
    expect(unpacked(file, `${folder}/log.txt`)).toContain("login with password=****** failed");
  });
});
