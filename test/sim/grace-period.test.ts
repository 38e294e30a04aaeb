import { describe, expect, onTestFinished, test, vi } from "vitest";
import { GraceAgreement } from "../../src/controller/grace/grace-agreement.ts";
import type { ExplainReport } from "../../src/model/reports/control.ts";
import { EventCounts } from "../../src/monitoring/event-counts.ts";
import { explainView } from "../../src/views/explain/explain-view.ts";
import { createPaint } from "../../src/views/format/paint.ts";
import { timelineView } from "../../src/views/reports/timeline-view.ts";
import { graceCluster, graceDefinition, interrupt, isolate, timelineOf } from "./grace-cluster.ts";
import { bmcOf } from "./power-plant.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

const UNFENCED = { nodes: 3, fencing: "none" } as const;
const FENCED = { nodes: 3, fencing: "devices" } as const;
const WATCHDOG = { nodes: 3, fencing: "watchdog" } as const;
const paint = createPaint(false);
const between = (least: number, most: number) => (ms: number) => ms >= least && ms <= most;
const warningsOf = (cluster: SimulatedCluster) =>
  statusOf(cluster).warnings.map(({ code }) => code);

describe("a node that stays silent", () => {
  test.each([
    [UNFENCED, /start r1/, 4_150, 4_450],
    [UNFENCED, /stop r1 node1/, 3_850, 4_050],
    [FENCED, /fence node1/, 4_000, 4_300],
    [{ ...FENCED, nodes: 2 }, /fence node2/, 4_000, 4_300],
    [WATCHDOG, /start r1/, 14_000, 14_400],
    [{ ...FENCED, properties: "grace-period: 0" }, /fence node1/, 50, 300],
    [{ ...FENCED, properties: "grace-period: 10s" }, /fence node1/, 10_000, 10_300],
  ])("%j: %s after %i to %i ms", (setup, act, least, most) => {
    const { cluster, timeUntil } = graceCluster(setup);
    isolate(cluster, "node1");
    expect(timeUntil(act)).toSatisfy(between(least, most));
  });

  test("loses its quick resources at once, and keeps the address that is tied to its data", () => {
    const resources = `  lone: { agent: vip, params: { ip: 10.77.0.101/24 }, prefer: [node1, node2] }
  web: { agent: dummy, meta: { harmless-twice: true }, prefer: [node1, node2] }\n`;
    const { cluster, acts } = graceCluster({ ...UNFENCED, resources });
    isolate(cluster, "node1");
    cluster.runFor(400);
    expect(acts.sort()).toEqual([
      "start lone node2",
      "start web node2",
      "stop lone node1",
      "stop web node1",
    ]);
  });

  test("counts the time in which it did not run", () => {
    const { cluster, timeUntil } = graceCluster(UNFENCED);
    cluster.host("node1").pause(3_000);
    cluster.runFor(2_900);
    isolate(cluster, "node1");
    expect(2_900 + timeUntil(/stop r1 node1/)).toBeLessThan(4_150);
  });

  test("does not get a longer grace by joining a node that was cut off later", () => {
    const { cluster, timeUntil } = graceCluster({
      ...UNFENCED,
      nodes: 5,
      resources: "  late: { agent: dummy, prefer: [node5] }\n",
    });
    isolate(cluster, "node5");
    cluster.runFor(3_000);
    isolate(cluster, "node1");
    cluster.runFor(300);
    cluster.network.mendBetween(["node1"], ["node5"], cluster.links);
    expect(3_300 + timeUntil(/stop late node5/)).toBeLessThan(4_150);
  });

  test.each(["crashDaemon", "upgradeDaemon"] as const)("nor by %s", (end) => {
    const { cluster, timeUntil } = graceCluster(UNFENCED);
    isolate(cluster, "node1");
    cluster.runFor(3_700);
    cluster.host("node1")[end](50);
    expect(timeUntil(/stops r1 node1/)).toBeLessThan(50);
  });

  test.each([UNFENCED, WATCHDOG])(
    "is caught by the simulator if it keeps its resources too long: %j",
    (setup) => {
      const { cluster } = graceCluster(setup);
      const planted = vi.spyOn(GraceAgreement.prototype, "ownGraceMs").mockReturnValue(15_000);
      onTestFinished(() => planted.mockRestore());
      expect(() => interrupt(cluster, "holder", 20_000)).toThrow(/active-once/);
    },
  );
});

describe("proof that a node is off", () => {
  test.each([2, 3])("ends the wait among %i nodes, and the node is still fenced", (nodes) => {
    const { cluster, timeUntil } = graceCluster({
      ...FENCED,
      nodes,
      properties: "priority-fencing-delay: 0",
    });
    cluster.host("node1").powerOff();
    expect(timeUntil(/fence node1/)).toBeLessThan(1_000);
  });

  test("also counts for a new DC", () => {
    const { cluster, timeUntil } = graceCluster(FENCED);
    dcOf(cluster).powerOff();
    expect(timeUntil(/fence/)).toBeLessThan(1_500);
  });

  test("is not given by a device that does not answer", () => {
    const { cluster, timeUntil } = graceCluster(FENCED);
    for (const { name } of cluster.hosts) cluster.power.cutOff(name, bmcOf("node1"));
    cluster.host("node1").powerOff();
    expect(timeUntil(/fence node1/)).toSatisfy(between(4_000, 4_300));
  });

  test('nor by one that has not said "on" about this incarnation', () => {
    const { cluster, acts } = graceCluster(FENCED);
    cluster.power.call = (_by, _command, done) => {
      cluster.queue.after(5, () => done({ ok: true, power: "off", detail: "power is off" }));
      return () => {};
    };
    cluster.host("node1").upgradeDaemon(100);
    cluster.runFor(5_000);
    interrupt(cluster, "holder", 3_500);
    expect(acts).toEqual([]);
  });
});

describe("while a node is silent", () => {
  const FENCE = { method: "fence", action: "off", target: "node1", author: "jo" } as const;

  test("a failure on a healthy node is handled at once", () => {
    const { cluster, timeUntil } = graceCluster(UNFENCED);
    isolate(cluster, dcOf(cluster).name === "node3" ? "node2" : "node3");
    cluster.runFor(500);
    cluster.host("node1").world.kill("r1");
    expect(timeUntil(/start r1/)).toBeLessThan(1_200);
  });

  test.each([
    [FENCED, 0, 2_500],
    [WATCHDOG, 13_500, 14_000],
  ])("an operator can fence it, but a watchdog needs its whole time: %j", (setup, least, most) => {
    const { cluster, timeUntil } = graceCluster(setup);
    isolate(cluster, "node1");
    cluster.runFor(500);
    dcOf(cluster).request(FENCE, () => {});
    expect(timeUntil(/start r1/)).toSatisfy(between(least, most));
  });

  test("a lower grace period does not apply to it", () => {
    const { cluster, timeUntil } = graceCluster(UNFENCED);
    isolate(cluster, "node1");
    const text = graceDefinition(["node1", "node2", "node3"], {
      ...UNFENCED,
      properties: "grace-period: 0",
    });
    expect(asked(cluster, { method: "config-apply", text, author: "jo" })?.ok).toBe(true);
    expect(timeUntil(/start r1/)).toSatisfy(between(3_500, 4_450));
  });

  test("status and explain say what the cluster waits for", () => {
    const { cluster } = graceCluster(FENCED);
    isolate(cluster, "node1");
    cluster.runFor(2_300);
    const status = statusOf(cluster);
    expect(status.nodes[0]?.detail).toBe("silent for 2 s, fencing in 2 s");
    const reply = asked(cluster, { method: "explain", resource: "r1" });
    const report = (reply?.ok && reply.result) as ExplainReport;
    expect(explainView({ report, status, rows: status.resources }, paint)).toContain(
      "because it requires fencing, changes wait for the grace period of node1",
    );
  });
});

test("a daemon that is back two seconds after a crash finds its resources running", () => {
  const { cluster, acts } = graceCluster(FENCED);
  cluster.host("node1").crashDaemon();
  cluster.runFor(2_000);
  cluster.host("node1").startDaemon();
  cluster.runFor(6_000);
  expect(acts).toEqual([]);
});

test.each(["holder", "frozen"] as const)(
  "interruptions are counted, and a long one is a warning: %s",
  (kind) => {
    const { cluster } = graceCluster(FENCED);
    for (const ms of [1_000, 3_300]) {
      expect(warningsOf(cluster)).not.toContain("GRACE_NEARLY_OVER");
      interrupt(cluster, kind, ms);
      cluster.runFor(5_000);
    }
    expect(warningsOf(cluster)).toContain("GRACE_NEARLY_OVER");
    const timeline = timelineOf(cluster);
    expect(timelineView(timeline, 0, paint)).toMatch(
      /interruptions ridden out: 2, the longest 3\.\d+ s/,
    );
    const counts = new EventCounts(0);
    counts.incidents(timeline);
    counts.incidents(timeline);
    expect(
      counts.metrics().find(({ name }) => name === "paceline_interruptions_total"),
    ).toMatchObject({
      samples: [{ labels: { target: "node1" }, value: 2 }],
    });
  },
);

test.each(["holder", "dc", "all"] as const)(
  "history shows that an interruption is over: %s",
  (kind) => {
    const { cluster } = graceCluster(FENCED);
    interrupt(cluster, kind, 3_000);
    cluster.runFor(5_000);
    const history = timelineView(timelineOf(cluster), 0, paint);
    expect(history).toMatch(/ over after [23]/);
    expect(history).not.toContain("not over yet");
  },
);

test("a node that is silent for three grace periods within a minute is expelled, and gets a last one", () => {
  const { cluster, acts, timeUntil } = graceCluster(FENCED);
  for (let round = 0; round < 4; round++) {
    cluster.runFor(1_000);
    interrupt(cluster, "holder", 3_500);
  }
  expect(acts).toEqual([]);
  expect(timeUntil(/fence node1/)).toSatisfy(between(4_000, 5_000));
  expect(timelineOf(cluster).map(({ fact }) => fact?.code)).toContain("NODE_EXPELLED");
});

test.each([1, 20, 45])(
  "with a grace period of %d s, a flapping node is expelled too",
  (seconds) => {
    const { cluster, acts } = graceCluster({ ...FENCED, properties: `grace-period: ${seconds}s` });
    const isExpelled = () => timelineOf(cluster).some(({ fact }) => fact?.code === "NODE_EXPELLED");
    for (let round = 0; round < 12 && !isExpelled(); round++) {
      interrupt(cluster, "holder", seconds * 800 - 150);
      cluster.runFor(2_000);
    }
    expect(isExpelled()).toBe(true);
    cluster.runFor(seconds * 1_000 + 2_000);
    expect(acts).toContain("fence node1");
  },
);

test.each([
  ["of two nodes", 2, "holder"],
  ["of a DC that freezes beside one peer", 2, "frozen"],
  ["in a network that fails as a whole", 3, "all"],
] as const)("flapping %s is an error in the status while it lasts", (_, nodes, kind) => {
  const { cluster, acts } = graceCluster({ ...FENCED, nodes });
  const errors = () => statusOf(cluster).warnings.filter(({ severity }) => severity === "error");
  for (let round = 0; round < 6; round++) {
    if (round === 3) expect(errors()).toEqual([]);
    interrupt(cluster, kind, 3_000);
    cluster.runFor(1_000);
  }
  expect(errors()).toMatchObject(Array(nodes - 1).fill({ code: "NODE_FLAPPING" }));
  cluster.runFor(50_000);
  expect([errors(), acts]).toEqual([[], []]);
});

test("a node whose frames keep getting lost in one direction is expelled", () => {
  const { cluster, acts } = graceCluster(FENCED);
  for (let round = 0; round < 10 && acts.length === 0; round++) {
    interrupt(cluster, "outbound", 3_000);
    cluster.runFor(1_000);
  }
  cluster.runFor(2_000);
  expect(acts.filter((act) => act.startsWith("fence"))).toEqual(["fence node1"]);
});

test("one long outage in one direction is not flapping", () => {
  const { cluster } = graceCluster({ nodes: 3, fencing: "none" });
  interrupt(cluster, "outbound", 15_000);
  cluster.runFor(1_000);
  expect(timelineOf(cluster).map(({ fact }) => fact?.code)).not.toContain("NODE_EXPELLED");
  expect(statusOf(cluster).warnings.map(({ code }) => code)).not.toContain("NODE_FLAPPING");
});

test("a network that fails as a whole expels no node", () => {
  const { cluster, acts } = graceCluster(FENCED);
  for (let round = 0; round < 8; round++) {
    interrupt(cluster, "all", 3_500);
    cluster.runFor(1_000);
  }
  expect(acts).toEqual([]);
});
