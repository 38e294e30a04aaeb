import { expect, test } from "vitest";
import { profileOf, smallCluster, smallDefinition } from "./small-cluster.ts";

/** What was stopped or started while three nodes did not hear one another for so long. */
function moved(fencing: boolean, cutMs: number, name = "r1", meta = "{}"): string[] {
  const { cluster } = smallCluster(1, profileOf(fencing ? "fencing" : "calm", 3), (names) =>
    smallDefinition(names, {
      resources: `  ${name}: { agent: dummy, meta: ${meta} }\n`,
      location: `{ resource: ${name}, node: node1, score: 100 }`,
      ...(fencing ? {} : { fencing: "" }),
    }),
  );
  cluster.startAll();
  cluster.runFor(20_000);
  expect([...cluster.hosts[0]!.world.active().keys()]).toEqual([name]);
  const runs: string[] = [];
  for (const { world } of cluster.hosts) {
    const { onRun } = world;
    world.onRun = (command) => {
      if (command.action !== "monitor") runs.push(command.action);
      onRun(command);
    };
  }
  const names = cluster.hosts.map(({ name }) => name);
  cluster.network.partition(
    names.map((name) => [name]),
    cluster.links,
  );
  cluster.runFor(cutMs);
  cluster.network.healAll();
  cluster.runFor(20_000);
  expect([...cluster.hosts[0]!.world.active().keys()]).toEqual([name]);
  return runs;
}

// At an interval of 200 ms the others are missed after some 350 ms.
test("with fencing nothing is stopped for a quorum that is back within two seconds", () => {
  expect(moved(true, 1_500)).toEqual([]);
  expect(moved(true, 4_000)).toEqual(["stop", "start"]);
});

test("what requires quorum is stopped: the others start it before this node is fenced", () => {
  // The checkers know r1 as something that may never run twice; this may, by its own word.
  expect(moved(true, 1_500, "shared", "{ requires: quorum }")).toContain("stop");
});

test("without fencing it is stopped: the others, had they quorum, would start it", () => {
  expect(moved(false, 1_500)).toEqual(["stop", "start"]);
});

test("a member that loses quorum later than its acting coordinator stops as soon as it has", () => {
  const { cluster } = smallCluster(1, profileOf("calm", 5), (names) =>
    smallDefinition(names, {
      resources: "  shared: { agent: dummy, meta: { harmless-twice: false } }\n",
      location: "{ resource: shared, node: node5, score: 100 }",
      fencing: "",
    }),
  );
  cluster.startAll();
  cluster.runFor(10_000);
  const member = cluster.host("node5");
  for (const name of ["node4", "node5"]) {
    cluster.runFor(400);
    cluster.network.partition([[name], ["node1", "node2", "node3"]], cluster.links);
  }
  expect(cluster.runUntil(() => !cluster.observe(member)?.quorate, 1_000, 1)).toBe(true);
  expect([...member.world.active().keys()]).toEqual(["shared"]);
  // Less than the time after which it would ask to be collected again.
  cluster.runFor(200);
  expect(member.world.active().size).toBe(0);
});
