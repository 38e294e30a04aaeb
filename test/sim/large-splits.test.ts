import { expect, test } from "vitest";
import type { Checker } from "./checkers/checker.ts";
import { dcOf, profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

/** Of ten nodes the sentries are the DC and node1, or node1 and node10. */
test.for<[string, (dc: string) => string[]]>([
  ["a quiet node", () => ["node7"]],
  ["a sentry", () => ["node1"]],
  ["both sentries, with a quiet node", (dc) => [dc, "node1", "node10", "node7"]],
  ["quiet nodes alone", () => ["node7", "node8", "node9"]],
  ["a sentry with quiet nodes", () => ["node1", "node8", "node9"]],
])(
  "without fencing, what is cut off stops before the others start it: %s",
  { timeout: 120_000 },
  ([, sideOf]) => {
    const resources = Array.from({ length: 10 }, (_, i) => `r${i + 1}`);
    const events: { at: number; what: string }[] = [];
    const watch = {
      name: "watch",
      onRun: (host, { action, resource }) => {
        events.push({ at: host.trueTime(), what: `${action} ${resource}` });
        return undefined;
      },
    } satisfies Checker;
    const meta = "meta: { harmless-twice: false }";
    const lines = resources.map((name) => `  ${name}: { agent: dummy, ${meta} }\n`).join("");
    const define = (names: readonly string[]) =>
      smallDefinition(names, { resources: lines, fencing: "" }).replace("unicast", "multicast");
    const { cluster } = smallCluster(1, profileOf("calm", 10), define, { moreCheckers: [watch] });
    cluster.startAll();
    cluster.runFor(8_000);
    const side = [...new Set(sideOf(dcOf(cluster).name))];
    const others = cluster.hosts.map(({ name }) => name).filter((name) => !side.includes(name));
    const moved = side.flatMap((name) => [...cluster.host(name).world.active().keys()]);
    expect(moved).toHaveLength(side.length);
    events.length = 0;
    cluster.network.partition([side, others], cluster.links);
    cluster.runFor(3_000);
    for (const resource of moved) {
      const [stop, start] = ["stop", "start"].map((action) => {
        return events.find(({ what }) => what === `${action} ${resource}`)?.at ?? Number.NaN;
      });
      // Half an interval.
      expect(start! - stop!).toBeGreaterThan(100);
    }
  },
);
