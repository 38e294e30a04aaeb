import { describe, expect, test } from "vitest";
import { findProblems } from "../../src/health/problems.ts";
import { type GraceSetup, graceCluster, holderOf, isolate } from "./grace-cluster.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import { asked, statusOf } from "./small-cluster.ts";

/** Longer than the grace period and the other nodes' wait. */
const AWAY_MS = 8_000;
const BLOCKING = "operations: { monitor: { interval: 1s, on-fail: block } }";
const AFTER_R1 = "constraints: { order: [{ first: r1, then: job }] }";

/** `job` runs on node1 and depends on `r1`. */
const SHAPES = {
  primitive: `  job: { agent: dummy, prefer: [node1], ${BLOCKING} }\n${AFTER_R1}\n`,
  group: `  base: { agent: dummy }
  job: { agent: dummy, ${BLOCKING} }
  stack: { group: [base, job], prefer: [node1] }
constraints: { order: [{ first: db, then: stack }] }\n`,
  clone: `  job: { agent: dummy, ${BLOCKING} }
  set: { clone: job, meta: { clone-max: 1 }, prefer: [node1] }
constraints: { order: [{ first: r1, then: set }] }\n`,
};

function start(resources: string, setup: Partial<GraceSetup> = {}) {
  return graceCluster({ nodes: 3, fencing: "none", resources, ...setup });
}

function fail(cluster: SimulatedCluster, ...actions: string[]): void {
  cluster.host("node1").world.faults = (_, resource, action) =>
    resource === "job" && actions.includes(action) ? { kind: "fail", rc: 1 } : undefined;
}

function activeOn(cluster: SimulatedCluster, name: string): string[] {
  return [...cluster.host(name).world.active().keys()].sort();
}

function standby(cluster: SimulatedCluster): void {
  const override = { id: "standby:node1", kind: "standby", target: "node1", author: "jo" } as const;
  asked(cluster, { method: "override-set", override });
  cluster.runFor(3_000);
}

function cutOff(cluster: SimulatedCluster): void {
  isolate(cluster, "node1");
  cluster.runFor(AWAY_MS);
}

describe.each(Object.entries(SHAPES))("without fencing, a %s", (_, resources) => {
  test("that on-fail has blocked stops in order when its node loses quorum", () => {
    const { cluster, acts } = start(resources);
    fail(cluster, "monitor");
    cluster.runFor(3_000);
    expect(acts).toEqual([]);
    cutOff(cluster);
    expect(activeOn(cluster, "node1")).toEqual([]);
    expect(acts.filter((act) => /job|r1/.test(act))).toEqual([
      "stop job node1",
      "stop r1 node1",
      expect.stringMatching(/^start r1/),
      expect.stringMatching(/^start job/),
    ]);
    fail(cluster);
    cluster.network.healAll();
    cluster.runFor(AWAY_MS);
    expect(findProblems(statusOf(cluster)).filter(({ severity }) => severity === "error")).toEqual(
      [],
    );
  });

  test("whose monitor first fails during the split stops too", () => {
    const { cluster } = start(resources);
    fail(cluster, "monitor");
    cutOff(cluster);
    expect(activeOn(cluster, "node1")).toEqual([]);
  });

  test("whose stop had failed before the split does not hold up the other stops", () => {
    const { cluster } = start(resources);
    fail(cluster, "stop");
    standby(cluster);
    cutOff(cluster);
    expect(activeOn(cluster, "node1")).toEqual(["job"]);
  });

  test("whose stop fails during the split does not hold up the other stops", () => {
    const { cluster } = start(resources);
    fail(cluster, "stop");
    cutOff(cluster);
    expect(activeOn(cluster, "node1")).toEqual(["job"]);
    expect(holderOf(cluster)?.name).toMatch(/node[23]/);
  });
});

test("with quorum, a blocked member holds up the stops of its whole group", () => {
  const resources = `  a: { agent: dummy }
  b: { agent: dummy }
  job: { agent: dummy, ${BLOCKING} }
  stack: { group: [a, b, job], prefer: [node1] }\n`;
  const { cluster } = start(resources);
  fail(cluster, "monitor");
  cluster.runFor(3_000);
  standby(cluster);
  expect(activeOn(cluster, "node1")).toEqual(["a", "b", "job"]);
});
