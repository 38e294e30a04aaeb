import { describe, expect, test } from "vitest";
import { confirmRisks } from "../../src/cli/fence/confirm-risks.ts";
import { loadRaftState } from "../../src/consensus/raft-codec.ts";
import { LAST_CHANGE_KEY } from "../../src/model/cluster/last-change.ts";
import { OutageCluster, type OutageSetup } from "./outage-cluster.ts";

const STOP_DB = {
  method: "override-set",
  override: { id: "stop:db", kind: "stop", target: "db", author: "bob" },
} as const;
const READ = { method: "record", name: "db" } as const;
const swap = (expected: string, value: string, isChoice = false) => ({
  ...READ,
  swap: { expected, value, isChoice },
});

/** node1 ran alone and lost power just after `changes`. node2 has booted and was told so. */
function takenOver(changes: (pair: OutageCluster) => unknown, setup?: OutageSetup): OutageCluster {
  const pair = new OutageCluster(setup);
  pair.run("node1", swap("", "both"));
  pair.shutDown("node2");
  changes(pair);
  pair.powerOff("node1");
  pair.boot("node2");
  expect(confirmRisks(pair.status("node2"), "node1")[0]).toContain("Changes that only node1 has");
  pair.confirm("node2", "node1");
  expect(pair.holders()).toEqual(["node2"]);
  return pair;
}

function savedOn({ cluster }: OutageCluster, name: string) {
  const loaded = loadRaftState(cluster.host(name).disk.contents());
  return loaded.ok ? loaded.state.savedStates : undefined;
}

describe("the returning node", () => {
  test.each(["", "arbiter: 10.9.9.9", "disk: /dev/shared"])(
    "starts nothing while its link is down, then yields (quorum: %s)",
    (quorum) => {
      const pair = takenOver((each) => each.edit("node1", "alone"), { quorum });
      const db = () => pair.cluster.host("node2").world.active().get("db")?.since;
      const since = db();
      pair.split();
      pair.boot("node1");
      pair.cluster.runFor(60_000);
      pair.heal();
      pair.expectUnited();
      expect(db()).toBe(since);
      expect(pair.cluster.power.cuts).toEqual([]);
    },
  );

  test("saves its changes, which status reports until they are acknowledged", () => {
    const pair = takenOver((each) => [each.edit("node1", "alone"), each.run("node1", STOP_DB)]);
    pair.boot("node1");
    expect(savedOn(pair, "node1")).toMatchObject([
      { definition: `${pair.text}# alone\n`, overrides: [{ id: "stop:db" }] },
    ]);
    const changes = ["definition 2 by bob", 'the override "db is asked to stay stopped"'];
    const report = [
      { code: "STATE_SET_ASIDE", severity: "error", values: { node: "node1", changes } },
    ];
    pair.powerOff("node1", "node2");
    pair.boot("node1", "node2");
    expect(pair.status("node1").warnings).toMatchObject(report);
    pair.shutDown("node1");
    expect(
      pair.status("node2").warnings.filter(({ code }) => code.startsWith("STATE_")),
    ).toMatchObject(report);
    pair.run("node2", { method: "acknowledge-state", node: "node1", author: "alice" });
    pair.boot("node1");
    expect(pair.problems("node1")).toBe("[]");
    expect(savedOn(pair, "node1")).toBeUndefined();
  });

  test("yields a compacted log, also if both nodes have booted", () => {
    const pair = takenOver((each) => {
      for (let i = 0; i < 300; i++) each.run("node1", STOP_DB);
    });
    pair.powerOff("node2");
    pair.boot("node1", "node2");
    pair.expectUnited();
    expect(pair.problems("node2")).toContain("paceline node acknowledge node1");
  });

  test("does not pass its definition on before it joins", () => {
    const pair = takenOver((each) => {
      const text = each.text.replace("harmless-twice: false", "target-role: Stopped");
      each.run("node1", { method: "config-apply", text, author: "bob" });
      each.cluster.runFor(1_000);
    });
    pair.boot("node1");
    pair.expectUnited();
  });
});

describe("if both sides were forced in turn", () => {
  function inConflict() {
    const pair = takenOver(() => {});
    const node2 = pair.edit("node2", "on node2");
    pair.cluster.runFor(1_000);
    pair.powerOff("node2");
    pair.boot("node1");
    pair.confirm("node1", "node2");
    const node1 = pair.edit("node1", "on node1");
    pair.boot("node2");
    pair.cluster.runFor(30_000);
    return { pair, texts: { node1, node2 } };
  }

  test.each([
    ["node1", "node2"],
    ["node2", "node1"],
  ] as const)("both keep their state until an operator chooses %s", (chosen, other) => {
    const { pair, texts } = inConflict();
    for (const [name, text] of Object.entries(texts)) {
      expect(pair.problems(name)).toContain("paceline node choose-state");
      expect(pair.problems(name)).not.toContain("paceline fence test");
      expect(pair.run(name, { method: "config-show" })).toMatchObject({ text });
    }
    expect(pair.holders()).toEqual(["node1"]);
    pair.run(other, { method: "choose-state", node: chosen, author: "alice" });
    pair.cluster.runFor(5_000);
    pair.expectUnited(texts[chosen]);
    expect(savedOn(pair, other)).toMatchObject([{ definition: texts[other] }]);
    expect(pair.cluster.power.cuts).toEqual([]);
  });

  test("nothing is planned by either history", () => {
    const { pair } = inConflict();
    pair.ask("node1", STOP_DB);
    pair.cluster.runFor(5_000);
    expect(pair.holders()).toEqual(["node1"]);
  });

  test("the serving node can be shut down, and hands nothing to the other", () => {
    const { pair } = inConflict();
    pair.shutDown("node1");
    expect(pair.holders()).toEqual([]);
  });

  test("a cluster that was founded again on an empty disk is a conflict too", () => {
    const pair = new OutageCluster({ mayFork: true });
    pair.shutDown("node2");
    const text = pair.edit("node1", "alone");
    pair.powerOff("node1");
    pair.cluster.host("node2").loseDisk();
    pair.boot("node2");
    pair.confirm("node2", "node1");
    pair.boot("node1");
    pair.run("node2", { method: "choose-state", node: "node1", author: "alice" });
    pair.cluster.runFor(5_000);
    pair.expectUnited(text);
  });
});

test("choose-state is refused in a healthy cluster", () => {
  const reply = new OutageCluster().ask("node1", {
    method: "choose-state",
    node: "node2",
    author: "alice",
  });
  expect(reply).toMatchObject({ code: "NOT_WAITING" });
});

describe("an agent's record", () => {
  const changeAlone = (pair: OutageCluster) => pair.run("node1", swap("both", "only node1"));

  test("cannot change after an outdated takeover, and gets its latest value when the peer returns", () => {
    const pair = takenOver(changeAlone);
    expect(pair.run("node2", READ)).toEqual({ value: "both", isOutdated: true, nodes: [] });
    expect(pair.ask("node2", swap("both", "node2"))).toMatchObject({ ok: false });
    pair.boot("node1");
    expect(pair.run("node2", READ)).toEqual({ value: "only node1", nodes: [] });
  });

  test("stays outdated if only a node without a vote returns", () => {
    const rewrite = (text: string) =>
      text.replace("node3: 10.77.0.3", "node3: { addresses: [10.77.0.3], votes: 0 }");
    const pair = new OutageCluster({ nodes: 3, rewrite });
    pair.run("node1", swap("", "both"));
    pair.shutDown("node3");
    pair.shutDown("node2");
    changeAlone(pair);
    pair.powerOff("node1");
    pair.boot("node2");
    pair.confirm("node2", "node1");
    pair.boot("node3");
    expect(pair.run("node2", READ)).toMatchObject({ value: "both", isOutdated: true });
    pair.boot("node1");
    expect(pair.run("node2", READ)).toEqual({ value: "only node1", nodes: [] });
  });

  test("stays outdated if the peer returns with an older state file", () => {
    let backup = new Map<string, Uint8Array>();
    const pair = takenOver((each) => {
      backup = new Map(each.cluster.host("node1").disk.contents());
      changeAlone(each);
    });
    const host = pair.cluster.host("node1");
    host.loseDisk(backup.set(LAST_CHANGE_KEY, host.disk.contents().get(LAST_CHANGE_KEY)!));
    pair.boot("node1");
    pair.expectUnited();
    expect(pair.run("node2", READ)).toMatchObject({ value: "both", isOutdated: true });
  });

  test("keeps an operator's choice, also through a further takeover", () => {
    const pair = takenOver(changeAlone);
    pair.run("node2", swap("both", "chosen", true));
    expect(pair.run("node2", READ)).toEqual({ value: "chosen", nodes: [] });
    pair.powerOff("node2");
    pair.boot("node2");
    pair.confirm("node2", "node1");
    pair.boot("node1");
    expect(pair.run("node2", READ)).toEqual({ value: "chosen", nodes: [] });
  });

  test("stays valid if the survivor was a member until its peer failed", () => {
    const pair = new OutageCluster();
    pair.run("node1", swap("", "both"));
    pair.cluster.power.loseMains("node1");
    pair.cluster.runFor(10_000);
    expect(confirmRisks(pair.status("node2"), "node1")).toEqual([]);
    pair.confirm("node2", "node1");
    expect(pair.run("node2", READ)).toEqual({ value: "both", nodes: [] });
  });
});

test("half of four nodes takes over, and the other half waits and yields", () => {
  const four = new OutageCluster({ nodes: 4, quorum: "arbiter: 10.9.9.9" });
  four.powerOff("node3", "node4");
  four.split(["node1", "node2"], ["node3", "node4"]);
  four.cluster.runFor(30_000);
  four.edit("node1", "on the first half");
  four.powerOff("node1", "node2");
  four.boot("node3", "node4");
  four.ask("node3", { method: "fence", action: "confirm", target: "node1", author: "alice" });
  four.confirm("node3", "node2");
  four.boot("node1", "node2");
  expect(four.status("node1").quorum.quorate).toBe(false);
  expect(four.holders()).toEqual(["node3"]);
  four.heal();
  four.expectUnited();
  expect(four.problems("node4")).toContain("paceline node acknowledge node1");
});
