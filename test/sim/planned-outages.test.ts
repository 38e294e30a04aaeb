import { describe, expect, test } from "vitest";
import { redefine } from "./fence-commands.ts";
import { pagedCluster } from "./paged-cluster.ts";
import { dcOf, smallDefinition } from "./small-cluster.ts";

const RESOURCES = `  disk: { agent: dummy }
  db: { agent: dummy }
  backup: { agent: dummy }
  stack: { group: [disk, db], prefer: [node3] }
  other: { agent: dummy }
`;
const CONSTRAINTS = `constraints:
  location: [{ resource: stack, rule: "defined broken", score: -INFINITY }]
  colocation: [{ resource: backup, with: db, score: INFINITY }]
`;

/** `db` and `backup` run on node3. */
function running(): ReturnType<typeof pagedCluster> {
  const it = pagedCluster(3, (names) =>
    `${smallDefinition(names, { resources: RESOURCES, fencing: "" })}${CONSTRAINTS}`.replace(
      "200ms",
      "500ms",
    ),
  );
  it.cluster.startAll();
  it.cluster.runFor(10_000);
  expect([...it.cluster.host("node3").world.active().keys()]).toContain("db");
  return it;
}

type Cluster = ReturnType<typeof running>;
type Act = (it: Cluster) => unknown;

const banEverywhere: Act = ({ cluster }) =>
  redefine(cluster, (text) => text.replace("defined broken", "not_defined typo"));

function restartDc({ cluster }: Cluster): void {
  dcOf(cluster).upgradeDaemon(500);
  cluster.runFor(6_000);
}

function leave({ cluster }: Cluster, name: string): void {
  cluster.host(name).deliver({ kind: "shutdown", mode: "leave" });
  cluster.runFor(5_000);
}

describe("an edit that leaves a resource no node pages", () => {
  test.each<[string, Act]>([
    ["the stop of another resource", (it) => it.override("stop", "other")],
    ["the stop of a dependent", (it) => it.override("stop", "backup")],
    ["the standby of another node", (it) => it.override("standby", "node1")],
    ["the shutdown of another node", (it) => leave(it, "node2")],
  ])("after %s, and a restart of the DC", (_name, act) => {
    const it = running();
    act(it);
    banEverywhere(it);
    restartDc(it);
    it.cluster.runFor(32_000);
    expect(it.turns()).toEqual(["fault", "open"]);
    expect(it.row("db").downMs).toBeGreaterThan(40_000);
  });

  test.each<[string, Act]>([
    ["another resource is stopped", (it) => it.override("stop", "other")],
    ["its last node goes into standby", (it) => it.override("standby", "node3")],
    ["its last node leaves", (it) => leave(it, "node3")],
  ])("although %s afterwards", (_name, act) => {
    const it = running();
    banEverywhere(it);
    act(it);
    it.cluster.runFor(30_000);
    expect(it.turns()).toEqual(["fault", "open"]);
  });

  test("30 s after the stop, even if the DC restarts just before", () => {
    const it = running();
    banEverywhere(it);
    it.cluster.runFor(25_000);
    restartDc(it);
    expect(it.turns()).toEqual(["fault", "open"]);
    expect(it.row("db").downMs).toBeGreaterThan(33_000);
  });
});

describe("a resource that has only one node", () => {
  function pinned(node: string): Cluster {
    const it = running();
    redefine(it.cluster, (text) => text.replace("defined broken", `#uname ne ${node}`));
    return it;
  }

  test.each<[string, Act]>([
    ["the stop of something that it needs", (it) => it.override("stop", "disk")],
    ["the standby of that node", (it) => it.override("standby", "node3")],
    ["a ban of its group", (it) => it.override("ban", "stack", "node3")],
    ["a ban of a member", (it) => it.override("ban", "db", "node3")],
  ])("pages nobody after %s, under any DC", (_name, act) => {
    const it = pinned("node3");
    act(it);
    restartDc(it);
    it.cluster.runFor(35_000);
    expect(it.codes()).toContain("NOT_RUNNING");
    expect(it.pages).toEqual([]);
  });

  test.each([true, false])("pages nobody after that node's shutdown (it is the DC: %s)", (isDc) => {
    const dc = dcOf(running().cluster).name;
    const node = isDc ? dc : dc === "node3" ? "node2" : "node3";
    const it = pinned(node);
    leave(it, node);
    it.cluster.runFor(35_000);
    expect(it.codes()).toContain("NOT_RUNNING");
    expect(it.pages).toEqual([]);
  });
});
