import { beforeAll, describe, expect, test } from "vitest";
import { oneLine } from "../../src/core/listed-text.ts";
import { findProblems } from "../../src/health/problems.ts";
import type { ResourceReport, StatusReport } from "../../src/model/reports/status-report.ts";
import { nodeWords } from "../../src/model/text/status-words.ts";
import { createPaint, plain, wantsColor } from "../../src/views/format/paint.ts";
import { statusView } from "../../src/views/status/status-view.ts";
import { badNight, NOW, node, report, resource, STOPPED } from "../cli/report-fixture.ts";

const paint = createPaint(false);

beforeAll(() => {
  process.env["TZ"] = "UTC";
});

test("a cluster in which all is well", async () => {
  await expect(statusView(report(), paint)).toMatchFileSnapshot("all-well.txt");
});

test("a night in which much is wrong", async () => {
  await expect(statusView(badNight(), paint)).toMatchFileSnapshot("bad-night.txt");
});

test("a side without quorum has no DC, though somebody acts for it", () => {
  const quorum = { ...report().quorum, quorate: false, votes: 1 };
  const nodes = report().nodes.map((each) => ({ ...each, isDc: false }));
  const text = statusView(report({ quorum, nodes, dc: null, acting: "node1" }), paint);
  expect(text).toContain("no DC, node1 acts for this side · NOT quorate, 1 of 3 votes");
  expect(text).not.toContain("DC node1");
  expect(text).toMatch(/node1 +online *\n/);
});

test("what waits to go back to a better node says where and when", () => {
  const failback = { node: "node1", at: NOW + 240_000 };
  const text = statusView(report({ resources: [resource("web", { failback })] }), paint);
  expect(text).toMatch(/web .*goes back to node1 in 4 min\n/);
});

test("what is under way is not younger than an action that goes on in it", () => {
  const running = [
    { operation: "stop", node: "node1", resource: "db", since: NOW - 1_900, timeoutMs: 20_000 },
  ];
  const began = { state: "running", startedAt: NOW - 76, done: 0, total: 2, running } as const;
  const transition = { ...report().transition, ...began };
  const text = statusView(report({ transition }), paint);
  expect(text).toContain("Under way for 1.9 s");
});

describe("what is wrong", () => {
  const texts = (given: Partial<StatusReport>) =>
    findProblems(report(given)).map((each) => [each.severity, each.text, each.help]);

  test("nothing, if nothing is", () => {
    expect(texts({})).toEqual([]);
  });

  test("data that is old is said first: a dead coordinator must not read as well", () => {
    const [first] = texts({ ageMs: 15_000 });
    expect(first?.[0]).toBe("error");
    expect(first?.[1]).toBe("this status is 15 s old: the DC is silent");
  });

  test("no quorum, with the numbers and what is waited for", () => {
    const quorum = {
      ...report().quorum,
      quorate: false,
      votes: 1,
      waitingFor: "1 of 3 votes, 2 needed: waiting for node2",
      waitsFor: { code: "WAIT_FOR_ALL", nodes: ["node2"] } as const,
    };
    expect(texts({ quorum, dc: null }).map((each) => each[1])).toEqual([
      "this side has no quorum\n- 1 of 3 votes, 2 needed\n- resources that need quorum are stopped here (no-quorum-policy: stop)",
      "this side is waiting for node2, not seen since the start (wait-for-all)",
    ]);
  });

  test.each([
    ["unclean", { code: "LOST", mayRun: true }, "error"],
    ["offline", { code: "LOST", mayRun: false }, "warn"],
    ["offline", { code: "LEFT" }, "info"],
    ["pending", { code: "NO_STATUS" }, "warn"],
    ["unclean", { code: "LOST", mayRun: true, contact: { code: "SILENT", agoMs: 9 } }, "error"],
    ["offline", { code: "UNSEEN", contact: { code: "HANGS" } }, "warn"],
    ["offline", { code: "NOT_JOINED", contact: { code: "JOINING" } }, "warn"],
  ] as const)("a node that is %s (%j): %s", (state, why, severity) => {
    const found = findProblems(report({ nodes: [node("node1"), node("node2", { state, why })] }));
    expect(found.map((each) => each.severity)).toEqual([severity]);
    expect(oneLine(found[0]!.text)).toContain(nodeWords(why)!.replace("lost: ", ""));
  });

  test("without fencing, nobody is told to confirm a fencing", () => {
    const [problem] = findProblems(
      report({
        nodes: [node("node2", { state: "unclean" })],
        fencing: { ...report().fencing, enabled: false },
      }),
    );
    expect(problem?.help).not.toContain("fence confirm");
  });

  test.each<[string, Parameters<typeof resource>[1], string]>([
    ["active twice", { nodes: ["node1", "node2"] }, "web is active on node1 and node2 at once"],
    ["failed", { failed: true }, "web has failed"],
    ["stopped for a reason", { ...STOPPED, stoppedReason: "no node" }, "web does not run: no node"],
    ["orphan", { orphan: true }, "web is no longer defined, and still active on node1"],
    [
      "kept off",
      {
        failcounts: [{ node: "node2", count: 3, threshold: 3, lastFailure: NOW, clearsAt: null }],
      },
      "web is kept off node2 after 3 failures, until it is cleaned up",
    ],
  ])("a resource that is %s comes with a command", (_name, more, text) => {
    const found = findProblems(report({ resources: [resource("web", more)] }));
    expect(found.map((each) => each.text)).toEqual([text]);
    expect(found[0]?.help).toMatch(/paceline (resource cleanup|explain) web/);
  });

  test.each<[string, Parameters<typeof resource>[1]]>([
    ["stopped on purpose", { ...STOPPED, targetRole: "Stopped" }],
    ["a spare instance", { ...STOPPED, clone: "c" }],
    [
      "failures below the threshold",
      { failcounts: [{ node: "node2", count: 2, threshold: 3, lastFailure: NOW, clearsAt: null }] },
    ],
  ])("is not: %s", (_name, more) => {
    expect(findProblems(report({ resources: [resource("web", more)] }))).toEqual([]);
  });

  test("the worst comes first", () => {
    const severities = findProblems(badNight()).map((each) => each.severity);
    const rank = ["error", "warn", "info"];
    expect(severities).toEqual([...severities].sort((a, b) => rank.indexOf(a) - rank.indexOf(b)));
    expect(new Set(severities).size).toBe(3);
  });
});

test("names cannot smuggle escape sequences to the terminal", () => {
  const evil = "x\u001b[2J\u001b]0;owned\u0007y\u009b31m";
  const text = statusView(
    report({
      cluster: evil,
      nodes: [node(evil, { state: "offline", detail: evil })],
      resources: [resource(evil, { group: evil, stoppedReason: evil, ...STOPPED })],
    }),
    paint,
  );
  // biome-ignore lint/suspicious/noControlCharactersInRegex: they must not be there.
  expect(text.replaceAll("\n", "")).not.toMatch(/[\u0000-\u001f\u007f-\u009f]/);
  expect(plain("a\tb\nc")).toBe("a b c");
});

test.each([
  [{}, true, true],
  [{}, false, false],
  [{ NO_COLOR: "1" }, true, false],
  [{ NO_COLOR: "" }, true, true],
  [{ FORCE_COLOR: "1" }, false, true],
  [{ TERM: "dumb" }, true, false],
])("colours with %j on a terminal (%s): %s", (env, terminal, expected) => {
  expect(wantsColor(env, terminal)).toBe(expected);
});

test("what is blocked or has failed everywhere says what failed, and how to go on", () => {
  const failures = [
    {
      resource: "db",
      node: "node1",
      operation: "stop",
      intervalMs: 0,
      rc: 1,
      result: "error",
      exitReason: "told to fail",
      at: NOW,
      clearsAt: null,
    },
  ];
  const blocked = { code: "STOP_FAILED", reason: "it cannot be stopped", command: "do this" };
  const count = { count: 1_000_000, threshold: 3, lastFailure: NOW, clearsAt: null };
  const ban = { source: "failed there", score: -1_000_000, cause: { code: "FAILED" } } as const;
  const texts = (more: Parameters<typeof resource>[1]) =>
    findProblems(report({ failures, resources: [resource("db", more)] })).map(
      (each) => `${each.severity} ${each.text} → ${each.help}`,
    );
  expect(texts({ blocked })).toEqual([
    "error db is blocked: it cannot be stopped\n- stop on node1: told to fail → do this",
  ]);
  expect(
    texts({
      ...STOPPED,
      whyStopped: { code: "NO_NODE", obstacles: [{ nodes: ["node1", "node2"], bans: [ban] }] },
      failcounts: [
        { node: "node1", ...count },
        { node: "node2", ...count },
      ],
    }),
  ).toEqual([
    "error db failed, so it does not run\n- stop on node1: told to fail\n- it has failed on every node → when the cause is gone: paceline resource cleanup db",
  ]);
});

test("an instance too many, or a leftover that runs nowhere, alarms nobody", () => {
  const resources = [
    resource("ping:3", { clone: "ping-set", orphan: true }),
    resource("ping:4", { clone: "ping-set", orphan: true, ...STOPPED, stoppedReason: "x" }),
    resource("old", { orphan: true, ...STOPPED }),
  ];
  expect(findProblems(report({ resources }))).toEqual([]);
  const text = statusView(report({ resources }), paint);
  expect(text).toContain("one too many");
  expect(text).toContain("1 of 1 resource running");
  expect(text).not.toContain("old");
});

test("what is being started does not run yet", () => {
  const pending = { operation: "start", node: "node1", since: NOW - 700, timeoutMs: 20_000 };
  const rows = [resource("db"), resource("slow", { pending })];
  const text = statusView(report({ resources: rows }), paint);
  expect(text).toContain("1 of 2 resources running");
  expect(text).toMatch(/slow +Starting +node1 .* start on node1 for 700 ms/);
});

test("what does not run for one and the same reason is told once", () => {
  const nowhere = { ...STOPPED, stoppedReason: "no node may run it: every node is in standby" };
  const other = { ...STOPPED, stoppedReason: "no node may run it: ticket site-a not granted" };
  const resources = [
    resource("vip", nowhere),
    resource("db", other),
    resource("ping:0", { clone: "ping-set", ...nowhere }),
    resource("ping:1", { clone: "ping-set", ...nowhere }),
    resource("log:0", { clone: "log-set", ...nowhere }),
    resource("log:1", { clone: "log-set" }),
  ];
  expect(findProblems(report({ resources })).map((each) => each.text)).toEqual([
    "vip, ping-set, log:0 do not run: no node may run it: every node is in standby",
    "db does not run: no node may run it: ticket site-a not granted",
  ]);
});

test("a report without codes, as 0.1.0 gave it, is shown in the words that it has", () => {
  const reason = "db is blocked: it failed on node1; fix the cause, then clean it up";
  const command = "paceline resource cleanup db";
  const stoppedReason = "no node may run it: ticket site-a not granted";
  const old = report({
    quorum: { ...report().quorum, quorate: false, waitingFor: "1 of 3 votes: waiting for node3" },
    transition: { ...report().transition, waitingFor: "the status of node2" },
    nodes: [
      node("node1"),
      node("node2", { state: "unclean", detail: "lost: it may still run resources" }),
      node("node3", { state: "offline", detail: "left cleanly" }),
    ],
    resources: [
      resource("db", { blocked: { code: "blocked", reason, command } }),
      resource("web", { ...STOPPED, stoppedReason }),
    ],
    tickets: [{ id: "site-a", granted: false, standby: false }],
    warnings: [
      { code: "blocked", severity: "error", message: reason, hint: null, resource: "db" },
      { code: "CLOCK_OFF", severity: "warn", message: "the clock is off", hint: "set it" },
      { code: "FROM_LATER", severity: "warn", message: "news", hint: "read", values: {} as never },
    ],
  });
  expect(findProblems(old).map(({ text, help }) => `${text} → ${help}`)).toMatchInlineSnapshot(`
    [
      "node2, node3 are missing, so this side has no quorum
    - 3 of 3 votes, 2 needed
    - resources that need quorum are stopped here (no-quorum-policy: stop) → bring back the nodes that are missing below, or their network; if one is off for good: paceline fence confirm NODE",
      "node2 is unclean: lost: it may still run resources → if you know that it is off: paceline fence confirm node2",
      "db is blocked: it failed on node1; fix the cause, then clean it up → paceline resource cleanup db",
      "web does not run: no node may run it: ticket site-a not granted → paceline explain web",
      "this side is 1 of 3 votes: waiting for node3 → undefined",
      "changes wait for the status of node2 → undefined",
      "node3 is offline: left cleanly → on node3: systemctl status paceline",
      "the clock is off → set it",
      "news → read",
    ]
  `);
});

test("a failure whose time is over is about to be forgotten", () => {
  const [failure] = badNight().failures;
  const text = statusView(report({ failures: [{ ...failure!, clearsAt: NOW - 1 }] }), paint);
  expect(text).toContain("Datadir /var/lib/db is missing  about to be forgotten\n");
});

test("a promotable clone of which no instance is promoted serves nobody, though all is at rest", () => {
  const of = { clone: "db-set", promotable: true, role: "Unpromoted" } as const;
  const problems = (more: Partial<Parameters<typeof resource>[1]>, given = {}) =>
    findProblems(
      report({ resources: [resource("db:0", of), resource("db:1", { ...of, ...more })], ...given }),
    ).map((each) => [each.severity, each.text, each.help]);
  const told = ["no instance of db-set is promoted", "paceline explain db-set"];
  expect(problems({})).toEqual([["error", ...told]]);
  expect(problems({ since: NOW - 2_000 })).toEqual([["error", ...told]]);
  expect(problems({ role: "Promoted" })).toEqual([]);
  expect(problems({ targetRole: "Unpromoted" })).toEqual([]);
  const transition = { ...report().transition, state: "running", startedAt: NOW - 2_000 };
  expect(problems({}, { transition })).toEqual([["error", ...told]]);
  expect(problems({ targetRole: "Started" })).toEqual([["error", ...told]]);
});

test.each<[ResourceReport["trouble"], string]>([
  [
    { code: "FLAPPING", times: 16, since: NOW - 48_000, last: NOW - 2_000, calmAt: NOW + 8_000 },
    "web keeps failing: 16 times in 46 s, last 2 s ago\n- monitor on node1: not running",
  ],
  [
    { code: "SLOW", node: "node1", operation: "stop", since: NOW - 45_000, longestMs: 2_000 },
    "stop of web on node1 has run for 45 s, and never took longer than 2 s\n- monitor on node1: not running",
  ],
  [
    { code: "FAILING", node: "node1", operation: "monitor" },
    "the monitor of web on node1 fails, and nothing is done about it\n- monitor on node1: not running",
  ],
  [
    { code: "STRAY_ADDRESS", node: "node2", interface: "eth0", address: "10.0.0.100/24" },
    "10.0.0.100/24 of web is up on node2 as well as on node1, and the cluster does not run it there\n- monitor on node1: not running",
  ],
  [
    { code: "FROM_LATER" } as never,
    "web has a problem (FROM_LATER)\n- monitor on node1: not running",
  ],
])("a resource in trouble is a problem, though it runs: %j", (trouble, text) => {
  const failure = {
    ...{ resource: "web", node: "node1", operation: "monitor", intervalMs: 10_000, rc: 7 },
    ...{ result: "not running", exitReason: null, at: NOW - 2_000, clearsAt: null },
  };
  const resources = [resource("web", trouble === undefined ? {} : { trouble })];
  const [found, ...others] = findProblems(report({ resources, failures: [failure] }));
  expect([found?.severity, found?.text, others]).toEqual(["error", text, []]);
  expect(found?.help).toMatch(/web|ip address delete/);
});

test("what runs as it was defined before is a warning, with the command that has it managed again", () => {
  const row = resource("web", { managed: false, trouble: { code: "FORMER_DEFINITION" } });
  const override = { id: "x", kind: "unmanage", target: "web", author: "root", at: NOW } as const;
  const found = findProblems(report({ resources: [row], overrides: [override as never] }));
  expect(found.map(({ severity, text, help }) => [severity, text, help])).toEqual([
    [
      "warn",
      "web still runs on node1 as it was defined before: it is unmanaged",
      "to have it restarted: paceline resource manage web",
    ],
  ]);
});

test("a resource that waits for its start is an error from the beginning", () => {
  const row = resource("web", { ...STOPPED, whyStopped: { code: "STARTS", nodes: ["node1"] } });
  const severity = (startedAt: number) => {
    const transition = { ...report().transition, state: "running", startedAt } as const;
    return findProblems(report({ resources: [row], transition })).map((each) => each.severity);
  };
  expect(severity(NOW - 2_000)).toEqual(["error"]);
  expect(severity(NOW - 40_000)).toEqual(["error"]);
});

test("what failed everywhere and is tried again says when", () => {
  const count = { node: "node1", count: 1_000_000, threshold: null };
  const failcounts = [{ ...count, lastFailure: NOW - 5_000, clearsAt: null }];
  const row = { ...STOPPED, stoppedReason: "no node may run it", failcounts };
  const helpOf = (nextTry: number) =>
    findProblems(report({ resources: [resource("web", { ...row, nextTry })] }))[0]?.help;
  const command = "to retry now: paceline resource cleanup web";
  expect(helpOf(NOW + 20_000)).toBe(`it is tried again in 20 s; ${command}`);
  expect(helpOf(NOW)).toMatch(/^it is about to be tried again; .*resource cleanup web$/);
});
