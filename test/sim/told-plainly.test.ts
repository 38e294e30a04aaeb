import { expect, test } from "vitest";
import { findProblems, withVerdict } from "../../src/health/problems.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { statusView } from "../../src/views/status/status-view.ts";
import { OutageCluster, type OutageSetup } from "./outage-cluster.ts";

const resources = `  vip: { agent: dummy, operations: { monitor: 1s } }
  nginx: { agent: dummy, operations: { monitor: 1s } }
  web: { group: [vip, nginx] }\n`;

/** A running group on node1, with what its operator reads. */
function webCluster(setup: OutageSetup) {
  const it = new OutageCluster({ resources, ...setup });
  expect(it.holders()).toEqual(["node1"]);
  return {
    it,
    cluster: it.cluster,
    shown: (node: string): string => statusView(it.status(node), createPaint(false)),
    log: (): string => it.cluster.trace.lines().join("\n"),
  };
}

test("a failed start comes before its effects, and JSON keeps one line", () => {
  const { it, cluster, shown } = webCluster({ nodes: 3, fencing: "" });
  for (const { world } of cluster.hosts) {
    world.faults = (_host, resource, action) =>
      resource === "nginx" && action === "start" ? { kind: "fail", rc: 1 } : undefined;
  }
  cluster.host("node1").world.kill("nginx");
  cluster.runFor(2_000);
  const status = it.status("node1");
  const failures = status.failures.map((each) => ({ ...each, exitReason: "nginx.conf:3\n- bad" }));
  expect(findProblems({ ...status, failures })[0]?.text.split("\n")).toEqual([
    "nginx failed to start, so it does not run",
    expect.stringMatching(/^- start on node\d: nginx.conf:3 - bad$/),
    "- it has failed on every node",
  ]);
  expect(withVerdict(status).problems[0]?.message).toMatch(/^nginx failed .* on every node$/);
  expect(shown("node1")).not.toContain("would survive");
});

test("while fencing fails, nothing counts as done, and the cause precedes the resources", () => {
  const { it, cluster, shown } = webCluster({ nodes: 3 });
  cluster.power.loseMains("node1");
  cluster.runFor(80_000);
  const status = it.status("node2");
  const codes = findProblems(status).map(({ code }) => code);
  expect(codes).toEqual(["NODE_UNCLEAN", "FENCING_FAILED", "UNREACHABLE", "FENCING_PENDING"]);
  expect(status.transition).toMatchObject({ done: 0, running: [{ operation: "reboot" }] });
  expect(shown("node2")).toContain(
    "node1 cannot be reached, so the state of vip, nginx is unknown",
  );
  expect(shown("node2")).toMatch(/fencing of node1 \(reboot\) has been pending for /);
});

test.each(["node1", "node2"])("the copy that stays on %s after a split is kept", (home) => {
  const { it, cluster, log } = webCluster({ fencing: "" });
  const override = { id: "migrate:web", kind: "migrate", target: "web", node: home } as const;
  it.run("node1", { method: "override-set", override: { ...override, author: "al" } });
  it.split();
  cluster.runFor(5_000);
  expect(it.holders()).toHaveLength(2);
  it.heal();
  const plan = log().match(/ plan: .*more than once.*/)?.[0];
  expect(plan).toContain(`keep nginx on ${home}`);
  expect(plan).not.toMatch(/restart|move/);
  expect(it.holders()).toEqual([home]);
});

test("the survivor of a pair does not deny the fencing, and explains its single vote", () => {
  const { it, cluster, shown, log } = webCluster({});
  cluster.power.slowBootMs = 60_000;
  it.powerOff("node1");
  cluster.runUntil(() => it.holders().includes("node2"), 20_000);
  expect(log()).toContain("reboot of node1 succeeded");
  expect(log()).not.toContain("cannot be fenced");
  expect(log()).toContain("1 of 1 votes, 1 needed: a majority (not counted for now: node1)");
  expect(shown("node2")).toContain("1 of 1 votes (1 more counts once its node is back)");
});

test("a move that a ban prevents is shown as a request, with the real place", () => {
  const { it, cluster, shown } = webCluster({ nodes: 3 });
  for (const override of [
    { id: "ban:web:node2", kind: "ban", target: "web" },
    { id: "migrate:nginx", kind: "migrate", target: "nginx" },
  ] as const) {
    const full = { ...override, node: "node2", author: "al" };
    it.run("node1", { method: "override-set", override: full });
  }
  cluster.runFor(2_000);
  expect(shown("node1")).toMatch(/nginx is asked to run on node2 .* it is on node1 /);
});
