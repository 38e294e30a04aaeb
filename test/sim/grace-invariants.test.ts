import { describe, expect, test } from "vitest";
import { SeededRandom } from "../../src/core/random.ts";
import {
  type GraceSetup,
  graceCluster,
  graceDefinition,
  holderOf,
  INTERRUPTIONS,
  interrupt,
} from "./grace-cluster.ts";
import { dcOf, statusOf } from "./small-cluster.ts";

const SEEDS = Array.from({ length: Number(process.env["PACELINE_SEEDS"] ?? 2) }, (_, i) => i + 1);

const SETUPS: GraceSetup[] = [
  ...[2, 3, 5].flatMap((nodes) =>
    (["none", "devices"] as const).map((fencing) => ({ nodes, fencing })),
  ),
  { nodes: 3, fencing: "watchdog" },
  { nodes: 3, fencing: "devices", properties: "no-quorum-policy: suicide" },
  { nodes: 2, fencing: "none", quorum: "arbiter: 10.9.9.9" },
  { nodes: 2, fencing: "watchdog", quorum: "arbiter: 10.9.9.9" },
  { nodes: 4, fencing: "none", quorum: "auto-tie-breaker: true" },
];

describe.each(SETUPS)("%j", (setup) => {
  test.each(INTERRUPTIONS)(
    "interruptions shorter than the grace period change nothing: %s",
    (kind) => {
      const { cluster, acts } = graceCluster(setup);
      for (const ms of [50, 300, 2_500, 3_500, 3_700]) {
        interrupt(cluster, kind, ms);
        cluster.runFor(1_030);
        expect(acts, `${ms} ms`).toEqual([]);
      }
      cluster.runFor(5_000);
      expect(acts).toEqual([]);
      expect(statusOf(cluster)).toMatchObject({ failures: [], transition: { state: "idle" } });
    },
  );

  test.each(SEEDS)(
    "never two owners around the deadline, while the setting changes: seed %i",
    (seed) => {
      const { cluster, acts } = graceCluster({ ...setup, seed });
      const random = new SeededRandom(seed);
      const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!;
      // Without fencing, nothing can stop the resources of a frozen node.
      const kinds = INTERRUPTIONS.filter((kind) => kind !== "frozen" || setup.fencing !== "none");
      let graceMs = 4_000;
      for (let round = 0; round < 12; round++) {
        if (random.below(3) === 0) {
          graceMs = pick([0, 1_000, 4_000, 8_000]);
          const properties = `grace-period: ${graceMs}ms, fencing-loop-limit: 99, ${setup.properties ?? ""}`;
          const text = graceDefinition(
            cluster.hosts.map(({ name }) => name),
            { ...setup, properties },
          );
          dcOf(cluster)?.request({ method: "config-apply", text, author: "test" }, () => {});
          cluster.runFor(pick([0, 3, 30, 300]));
        }
        if (round % 2 === 0) cluster.tieBreakers.cutOff(holderOf(cluster)?.name ?? "node1");
        interrupt(
          cluster,
          pick(kinds),
          Math.max(50, graceMs + pick([-300, 0, 300, 11_000]) + random.below(300)),
        );
        cluster.tieBreakers.mendAll();
        cluster.runFor(pick([random.below(200), 1_000, 5_000]));
      }
      for (const host of cluster.hosts) if (!host.isOn) cluster.power.pressButton(host.name);
      expect(cluster.runUntil(() => holderOf(cluster) !== undefined, 120_000)).toBe(true);
      expect(acts).not.toEqual([]);
    },
  );
});
