import { expect, test } from "vitest";
import type { Checker } from "./checkers/checker.ts";
import { dcOf, profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

test.for<[string, (dc: string) => string[]]>([
  ["one node", () => ["node7"]],
  ["the first node", () => ["node1"]],
  ["the DC with three others", (dc) => [dc, "node1", "node10", "node7"]],
  ["three nodes", () => ["node7", "node8", "node9"]],
  ["the first node with two others", () => ["node1", "node8", "node9"]],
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
    cluster.runFor(6_000);
    for (const resource of moved) {
      const [stop, start] = ["stop", "start"].map((action) => {
        return events.find(({ what }) => what === `${action} ${resource}`)?.at ?? Number.NaN;
      });
      // Half an interval.
      expect(start! - stop!).toBeGreaterThan(100);
    }
  },
);

test("a node that is cut off reports each peer once, and stops its resources", {
  timeout: 120_000,
}, () => {
  const resources = Array.from({ length: 10 }, (_, i) => `  r${i + 1}: { agent: dummy }\n`);
  const define = (names: readonly string[]) =>
    smallDefinition(names, { resources: resources.join(""), fencing: "" });
  const { cluster } = smallCluster(1, profileOf("calm", 10), define);
  cluster.startAll();
  cluster.runFor(8_000);
  const alone = cluster.host("node7");
  expect(alone.world.active().size).toBe(1);
  const before = cluster.trace.lines().length;
  const others = cluster.hosts.map(({ name }) => name).filter((name) => name !== alone.name);
  cluster.network.partition([[alone.name], others], cluster.links);
  cluster.runFor(6_000);
  const told = cluster.trace
    .lines()
    .slice(before)
    .filter((line) => / node7 {2,}/.test(line));
  expect(told.filter((line) => line.includes("is silent, and has"))).toHaveLength(9);
  const votes = told.flatMap((line) => /quorum: (?:no )?quorum: (\d+) of 10/.exec(line)?.[1] ?? []);
  expect(votes.at(-1)).toBe("1");
  expect(alone.world.active().size).toBe(0);
});
