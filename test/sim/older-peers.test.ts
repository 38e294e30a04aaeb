import { describe, expect, test } from "vitest";
import { loadRaftState } from "../../src/consensus/raft-codec.ts";
import { withOlderNodes } from "./earlier-peers.ts";
import { OutageCluster, type OutageSetup } from "./outage-cluster.ts";

const UNFENCED = { fencing: "", properties: "fencing-enabled: false" };
const WATCHDOG = {
  fencing: "",
  properties: "fencing-enabled: true, fencing-watchdog-timeout: 10s",
};
const KINDS: [string, OutageSetup][] = [
  ["devices", {}],
  ["no fencing", UNFENCED],
  ["watchdogs", WATCHDOG],
];
const SKIPPED = /^node\d runs a release before 0\.4.*install 0\.4 on node\d/;

function restart({ cluster }: OutageCluster, name: string): void {
  const host = cluster.host(name);
  host.deliver({ kind: "shutdown", mode: "stop" });
  expect(cluster.runUntil(() => host.daemon === undefined, 5_000, 1)).toBe(true);
  host.startDaemon();
}

const membersOf = ({ cluster }: OutageCluster, name: string) =>
  cluster.observe(cluster.host(name))?.members;

describe("without a completed upgrade", () => {
  test.each(KINDS)("a starting daemon exits before it acts (%s)", (_, setup) => {
    const wrap = withOlderNodes(new Set(["node3"]));
    const site = new OutageCluster({ ...setup, nodes: 3, wrap });
    site.cluster.runFor(30_000);
    for (const name of ["node1", "node2"]) {
      const { daemon, exitReason, boots, disk } = site.cluster.host(name);
      expect({ daemon, exitReason }).toEqual({ exitReason: expect.stringMatching(SKIPPED) });
      expect(boots).toBe(site.cluster.host("node3").boots);
      expect(loadRaftState(disk.contents())).toMatchObject({
        state: { hard: { term: 0 }, entries: [] },
      });
    }
    expect(site.cluster.trace.lines().join("\n")).toContain("daemon exits (100)");
    expect(site.holders()).toEqual([]);
    expect(membersOf(site, "node3")).toEqual(["node3"]);
  });

  /** node5 has never been heard with this release, and now runs an older one. */
  function besideOlder(setup: OutageSetup): OutageCluster {
    const wrap = withOlderNodes(new Set(["node5"]));
    const site = new OutageCluster({ ...setup, nodes: 5, wrap });
    site.powerOff("node5");
    site.cluster.runFor(1_000);
    for (const host of site.cluster.hosts.slice(0, 4)) host.startDaemon();
    site.cluster.runFor(3_000);
    if (setup !== UNFENCED) site.confirm("node1", "node5");
    site.cluster.runFor(10_000);
    site.boot("node5");
    return site;
  }

  test.each(KINDS)("a running daemon continues, and names the peer (%s)", (_, setup) => {
    const site = besideOlder(setup);
    expect(membersOf(site, "node1")).toEqual(["node1", "node2", "node3", "node4"]);
    expect(site.holders()).toHaveLength(1);
    expect(site.problems("node1")).toContain("node5 runs a release before 0.4");
  });

  test.each(KINDS)("the resources of a daemon that exits never run twice (%s)", (_, setup) => {
    const site = besideOlder(setup);
    const [holder = ""] = site.holders();
    restart(site, holder);
    site.cluster.runFor(500);
    expect(site.cluster.host(holder).exitReason).toMatch(SKIPPED);
    site.cluster.runFor(30_000);
    expect(site.holders()).toHaveLength(1);
    expect(site.holders()).not.toContain(holder);
  });
});

describe("after a completed upgrade", () => {
  /** The last node has left, and returns with an older release. */
  function withDowngraded({ nodes = 3, ...setup }: OutageSetup) {
    const older = new Set<string>();
    const site = new OutageCluster({ ...setup, nodes, wrap: withOlderNodes(older) });
    const last = `node${nodes}`;
    site.shutDown(last);
    older.add(last);
    site.boot(last);
    return { site, older, last };
  }

  test.each<[string, OutageSetup]>([...KINDS, ["a pair", { nodes: 2, quorum: "two-node: true" }]])(
    "an older peer is never admitted, until it is upgraded (%s)",
    (_, setup) => {
      const { site, older, last } = withDowngraded(setup);
      const indexOf = () => site.cluster.observe(site.cluster.host(last))?.cibIndex;
      const index = indexOf();
      const text = site.edit("node1", "later");
      restart(site, "node1");
      site.cluster.runFor(20_000);
      expect(site.status("node1").quorum).toMatchObject({ quorate: true });
      expect(membersOf(site, "node1")).not.toContain(last);
      expect(membersOf(site, last)).toEqual([last]);
      expect(indexOf()).toBe(index);
      expect(site.cluster.host(last).definitionText).not.toBe(text);
      expect(site.holders()).toHaveLength(1);
      expect(site.holders()).not.toContain(last);
      expect(site.problems("node1")).toContain(`on ${last}: stop paceline, install the release`);

      older.clear();
      restart(site, last);
      site.cluster.runFor(10_000);
      site.expectUnited(text);
      expect(site.problems("node1")).not.toContain("RELEASE_TOO_OLD");
    },
  );

  test.each(KINDS)("a holder that restarts with an older release is lost (%s)", (_, setup) => {
    const older = new Set<string>();
    const site = new OutageCluster({ ...setup, nodes: 3, wrap: withOlderNodes(older) });
    const [holder = ""] = site.holders();
    older.add(holder);
    restart(site, holder);
    site.cluster.runFor(30_000);
    expect(site.holders()).toHaveLength(1);
    expect(site.holders()).not.toContain(holder);
  });

  test("an older peer does not count as off in a recovery", () => {
    const { site } = withDowngraded({});
    site.powerOff("node2");
    site.cluster.runFor(10_000);
    expect(site.status("node1").quorum.quorate).toBe(false);
    const request = { method: "recover-cluster", off: ["node2", "node3"], author: "ann" } as const;
    expect(site.ask("node1", request)).toMatchObject({ code: "NODE_ALIVE" });
  });
});
