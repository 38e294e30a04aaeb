import { describe, expect, test } from "vitest";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import {
  asked,
  busyHostOf,
  clusterAtHome,
  dcOf,
  HOME,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const HOUR_MS = 3_600_000;
const CUT_MS = 20_000;

function holdersOf(cluster: SimulatedCluster): string[] {
  return cluster.hosts.filter(({ world }) => world.active().has("r1")).map(({ name }) => name);
}

describe("a node that is cut off for a drill", () => {
  const cutOff = { method: "drill", action: "cut-off", node: HOME, author: "jo" } as const;

  test("loses what it runs to another one, and is back after that time, by itself", () => {
    const cluster = clusterAtHome();
    expect(asked(cluster, { ...cutOff, forMs: CUT_MS })).toMatchObject({ ok: true });
    expect(cluster.runUntil(() => busyHostOf(cluster)?.name !== HOME, 5_000)).toBe(true);
    cluster.runFor(5_000);
    expect(holdersOf(cluster)).not.toContain(HOME);
    expect(holdersOf(cluster)).toHaveLength(1);
    const stateOf = () => statusOf(cluster)?.nodes.find(({ name }) => name === HOME)?.state;
    expect(stateOf()).toBe("offline");
    expect(cluster.runUntil(() => stateOf() === "online", CUT_MS)).toBe(true);
    expect(cluster.runUntil(() => holdersOf(cluster).join() === HOME, 5_000)).toBe(true);
  });

  test("lets go also where it would go on alone otherwise", () => {
    const { cluster } = smallCluster(5, profileOf("calm", 2), (names) =>
      smallDefinition(names, {
        properties: "no-quorum-policy: ignore",
        resources: "  r1: { agent: dummy }\n",
        location: `{ resource: r1, node: ${HOME}, score: 100 }`,
        fencing: "",
      }),
    );
    cluster.startAll();
    expect(cluster.runUntil(() => busyHostOf(cluster)?.name === HOME, 20_000)).toBe(true);
    cluster.runFor(2_000);
    expect(asked(cluster, { ...cutOff, forMs: CUT_MS })).toMatchObject({ ok: true });
    cluster.runFor(CUT_MS / 2);
    expect(holdersOf(cluster)).toHaveLength(1);
    expect(holdersOf(cluster)).not.toContain(HOME);
    cluster.runFor(CUT_MS);
    expect(holdersOf(cluster)).toEqual([HOME]);
  });

  test("is not cut off where a machine that is well would be switched off", () => {
    const { cluster } = smallCluster(5, profileOf("calm", 3), (names) => smallDefinition(names));
    cluster.startAll();
    expect(cluster.runUntil(() => dcOf(cluster) !== undefined, 20_000)).toBe(true);
    cluster.runFor(5_000);
    const request = { ...cutOff, forMs: CUT_MS, dryRun: true };
    expect(asked(cluster, request)).toMatchObject({ ok: false, code: "WOULD_FENCE" });
    expect(asked(cluster, { ...request, mayFence: true })).toMatchObject({ ok: true });
  });

  test("is not cut off if fencing would leave it off", () => {
    const { cluster } = smallCluster(5, profileOf("calm", 3), (names) =>
      smallDefinition(names, { properties: "fencing-action: off" }),
    );
    cluster.startAll();
    cluster.runFor(20_000);
    const request = { ...cutOff, forMs: CUT_MS, mayFence: true };
    expect(asked(cluster, request)).toMatchObject({ ok: false, code: "NOT_REVERSIBLE" });
  });
});

describe("a drill with a schedule", () => {
  test("begins once each time, whoever is the DC", () => {
    const { cluster } = smallCluster(7, profileOf("calm", 3), (names) => {
      const drills = "drills: { daily: { target: r1, schedule: date spec hours=3 } }\n";
      return `${smallDefinition(names, { fencing: "" })}${drills}`;
    });
    const [first] = cluster.hosts;
    const toHour = (hour: number): void => {
      const day = 24 * HOUR_MS;
      const now = first!.wall();
      const next = Math.ceil(now / day) * day + hour * HOUR_MS - 30_000;
      for (const host of cluster.hosts) host.clock.jump(next - host.wall());
    };
    const begun = () => cluster.hosts.flatMap(({ drills }) => drills);
    toHour(3);
    cluster.startAll();
    expect(cluster.runUntil(() => dcOf(cluster) !== undefined, 20_000)).toBe(true);
    expect(begun()).toEqual([]);
    expect(cluster.runUntil(() => begun().length > 0, 60_000)).toBe(true);
    const dc = dcOf(cluster);
    dc.powerOff();
    expect(cluster.runUntil(() => ![undefined, dc].includes(dcOf(cluster)), 20_000)).toBe(true);
    cluster.runFor(60_000);
    expect(begun()).toEqual(["daily"]);
    toHour(3);
    expect(cluster.runUntil(() => begun().length > 1, 700_000)).toBe(true);
  });
});
