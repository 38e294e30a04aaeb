import { expect, test } from "vitest";
import { OPERATOR_PROFILES, operatorDefinition } from "./operator-profiles.ts";
import { asked, profileOf, smallCluster } from "./small-cluster.ts";

test("no replica is promoted while a restarted primary in maintenance is being probed", () => {
  const { cluster } = smallCluster(1, profileOf("fencing", 2), (names) =>
    operatorDefinition(OPERATOR_PROFILES[0]!, names, "0"),
  );
  const promoted = () =>
    cluster.hosts.filter(({ world }) => world.active().get("replica")?.promoted);
  cluster.startAll();
  cluster.runFor(5_000);
  const primary = promoted()[0]!;
  const target = primary.name;
  const override = {
    id: `maintenance:${target}`,
    kind: "maintenance",
    target,
    author: "ann",
  } as const;
  expect(asked(cluster, { method: "override-set", override })?.ok).toBe(true);
  cluster.runFor(1_000);
  primary.world.latencyMin = 2_000;
  primary.upgradeDaemon(300);
  expect(cluster.runUntil(() => promoted().length !== 1, 10_000, 10)).toBe(false);
}, 60_000);
