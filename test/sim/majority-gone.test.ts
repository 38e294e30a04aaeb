import { describe, expect, test } from "vitest";
import { loadRaftState } from "../../src/consensus/raft-codec.ts";
import type { NodeInput } from "../../src/controller/contracts/node-io.ts";
import { chooseKeeper } from "../../src/controller/takeover/recovery-choice.ts";
import { LAST_CHANGE_KEY } from "../../src/model/cluster/last-change.ts";
import type { ControlReply, TimelineEntry } from "../../src/model/reports/control.ts";
import type { NodeLayer } from "./composed-daemon.ts";
import { CONFIRM, OutageCluster, type OutageSetup } from "./outage-cluster.ts";

const MAJORITY = ["node1", "node2", "node3"];
const UNFENCED = { fencing: "", properties: "fencing-enabled: false, no-quorum-policy: stop" };
const READ = { method: "record", name: "db" } as const;
const STOP_DB = {
  method: "override-set",
  override: { id: "stop:db", kind: "stop", target: "db", author: "bob" },
} as const;

const recover = (off: readonly string[], dryRun = false) =>
  ({ method: "recover-cluster", off, author: "ann", dryRun }) as const;

function lose(site: OutageCluster, ...names: string[]): void {
  for (const name of names) site.cluster.power.loseMains(name);
  site.cluster.runFor(10_000);
}

function bringBack(site: OutageCluster, ...names: string[]): void {
  for (const name of names) site.cluster.power.restoreMains(name);
  site.boot(...names);
}

function recovered(site: OutageCluster, on: string, off: readonly string[]): unknown {
  const report = site.run(on, recover(off));
  site.cluster.runFor(2_000);
  return report;
}

/** node4 and node5 are left. node4 lacks the edit "second", and both lack "third". */
function twoOfFive(setup: OutageSetup = UNFENCED) {
  const site = new OutageCluster({ nodes: 5, ...setup });
  site.run("node1", { ...READ, swap: { expected: "", value: "first" } });
  site.shutDown("node4");
  const second = site.edit("node1", "second");
  site.shutDown("node5");
  site.edit("node1", "third");
  lose(site, ...MAJORITY);
  site.boot("node4", "node5");
  return { site, second };
}

function oneOfThree(setup: OutageSetup = {}): OutageCluster {
  const site = new OutageCluster({ nodes: 3, ...setup });
  site.run("node1", { ...READ, swap: { expected: "", value: "first" } });
  lose(site, "node1", "node2");
  return site;
}

function setAside(site: OutageCluster, on: string): (string | undefined)[] {
  const { warnings } = site.status(on);
  return warnings.filter(({ code }) => code === "STATE_SET_ASIDE").map(({ node }) => node);
}

function epochOf({ cluster }: OutageCluster, name: string): string | undefined {
  return cluster.observe(cluster.host(name))?.epoch;
}

function remove(site: OutageCluster, on: string, ...names: string[]): void {
  const gone = new RegExp(`(${names.join("|")}): [\\d.]+, `, "g");
  site.run(on, { method: "config-apply", text: site.text.replace(gone, ""), author: "ann" });
}

function rewritingInputs(rewrite: (input: NodeInput) => NodeInput): (node: NodeLayer) => NodeLayer {
  return (node) => ({
    step: (now, input) => node.step(now, rewrite(input)),
    nextDeadline: () => node.nextDeadline(),
  });
}

test("status and a fruitless `fence confirm` name the command", () => {
  const site = oneOfThree();
  expect(site.problems("node3")).toContain("off for good: paceline cluster recover");
  const hint = expect.stringContaining("paceline cluster recover");
  for (const target of ["node1", "node2"])
    expect(site.ask("node3", { ...CONFIRM, target })).toMatchObject({ code: "NOT_QUORATE", hint });
  recovered(site, "node3", ["node1", "node2"]);
  expect(site.holders()).toEqual(["node3"]);
});

describe.each([
  ["without fencing", UNFENCED],
  ["with fencing", {}],
  ["with watchdogs", { fencing: "", properties: "fencing-watchdog-timeout: 10s" }],
])("two of five %s", (_, setup) => {
  test.each(["node4", "node5"])("keep the newest state if %s is asked", (on) => {
    const { site, second } = twoOfFive(setup);
    const report = { stateOf: "node5", off: MAJORITY, definition: { version: 2 }, records: ["db"] };
    expect(site.run(on, recover([], true))).toMatchObject(report);
    expect(site.status(on).quorum.quorate).toBe(false);
    expect(recovered(site, on, MAJORITY)).toMatchObject(report);
    expect(site.holders()).toHaveLength(1);
    expect(site.status("node4").quorum).toMatchObject({ quorate: true, votes: 2, expected: 2 });
    expect(site.cluster.host("node4").definitionText).toBe(second);
    expect(setAside(site, on)).toEqual([]);

    const holders = site.holders();
    bringBack(site, ...MAJORITY);
    site.expectUnited(second);
    expect(site.holders()).toEqual(holders);
    expect(setAside(site, "node4")).toEqual(MAJORITY);
    expect(site.cluster.power.cuts).toEqual([]);
  });
});

test("the lost nodes can return one by one, and the survivors can then be lost", () => {
  const { site, second } = twoOfFive();
  recovered(site, "node4", MAJORITY);
  for (const [index, name] of MAJORITY.entries()) {
    bringBack(site, name);
    expect(site.status(name).quorum).toMatchObject({ quorate: true, expected: 3 + index });
  }
  site.expectUnited(second);
  lose(site, "node4", "node5");
  site.edit("node1", "again");
  expect(site.holders()).toHaveLength(1);
});

test("half of the votes can recover too, in a single epoch", () => {
  const site = new OutageCluster({ nodes: 2, ...UNFENCED });
  lose(site, "node1");
  recovered(site, "node2", ["node1"]);
  expect(epochOf(site, "node2")?.split(" ")).toHaveLength(2);
  bringBack(site, "node1");
  site.expectUnited();
});

test("an arbiter records the survivors, and the lost nodes regain their votes", () => {
  const site = new OutageCluster({ nodes: 4, ...UNFENCED, quorum: "arbiter: 10.9.9.9" });
  lose(site, ...MAJORITY);
  recovered(site, "node4", MAJORITY);
  expect(site.status("node4").quorum.tieBreaker?.finding).toMatchObject({ voters: ["node4"] });
  bringBack(site, ...MAJORITY);
  site.expectUnited();
});

test("an old majority that booted in isolation runs on its own state, and yields when it is heard", () => {
  const site = oneOfThree({ ...UNFENCED, resources: "  web: { agent: dummy }\n" });
  recovered(site, "node3", ["node1", "node2"]);
  site.split(["node1", "node2"], ["node3"]);
  bringBack(site, "node1", "node2");
  site.edit("node1", "in isolation");
  site.cluster.runFor(30_000);
  expect(site.holders()).toHaveLength(2);
  site.heal();
  site.expectUnited();
  expect(setAside(site, "node3")).toEqual(["node1", "node2"]);
});

test("overrides and history survive, and the history names the recovery", () => {
  const site = new OutageCluster({ nodes: 3 });
  site.edit("node1", "second");
  site.run("node1", STOP_DB);
  lose(site, "node1", "node2");
  expect(recovered(site, "node3", ["node1", "node2"])).toMatchObject({ overrides: ["stop:db"] });
  expect(site.holders()).toEqual([]);
  expect(site.run("node3", { method: "config-history" })).toHaveLength(2);
  const timeline = site.run("node3", { method: "timeline" }) as TimelineEntry[];
  expect(timeline.map(({ fact }) => fact)).toContainEqual(
    expect.objectContaining({ code: "CLUSTER_RECOVERED", author: "ann" }),
  );
});

test("a database's record stays in doubt, even if only two voters remain and one returns", () => {
  const site = oneOfThree(UNFENCED);
  recovered(site, "node3", ["node1", "node2"]);
  expect(site.run("node3", READ)).toMatchObject({ value: "first", isOutdated: true });
  remove(site, "node3", "node1");
  bringBack(site, "node2");
  expect(site.status("node2").quorum).toMatchObject({ quorate: true, votes: 2 });
  expect(site.run("node3", READ)).toMatchObject({ isOutdated: true });
});

describe("afterwards", () => {
  test("one survivor can boot, and all daemons can restart", () => {
    const { site } = twoOfFive();
    recovered(site, "node4", MAJORITY);
    for (const name of ["node4", "node5"]) {
      site.powerOff(name);
      site.boot(name);
      site.edit(name, `${name} has booted`);
    }
    for (const name of ["node4", "node5"]) site.cluster.host(name).upgradeDaemon(100);
    site.cluster.runFor(8_000);
    site.edit("node4", "restarted");
    expect(site.holders()).toHaveLength(1);
  });

  test("a boot of all survivors needs the command again, until the lost nodes are removed", () => {
    const { site } = twoOfFive();
    recovered(site, "node4", MAJORITY);
    site.powerOff("node4", "node5");
    site.boot("node4", "node5");
    expect(site.holders()).toEqual([]);
    recovered(site, "node5", MAJORITY);
    remove(site, "node4", ...MAJORITY);
    // Until the commit index is stored, a boot returns to the earlier definition, and waits.
    site.cluster.runFor(1_000);
    site.powerOff("node4", "node5");
    site.boot("node4", "node5");
    expect(site.holders()).toHaveLength(1);
  });

  test("all survivors have stored the epoch when the command succeeds", () => {
    const { site } = twoOfFive();
    site.cluster.host("node4").disk.latencyMean = 1_000;
    site.run("node5", recover(MAJORITY));
    const stored = loadRaftState(site.cluster.host("node4").disk.contents());
    expect(stored).toMatchObject({ state: { snapshot: { founding: epochOf(site, "node5") } } });
  });
});

describe("the newest state", () => {
  test("may be a witness's", () => {
    const rewrite = (text: string) =>
      text.replace("node5: 10.77.0.5", "node5: { addresses: [10.77.0.5], role: witness }");
    const { site, second } = twoOfFive({ ...UNFENCED, rewrite });
    expect(recovered(site, "node4", MAJORITY)).toMatchObject({ stateOf: "node5" });
    expect(site.holders()).toEqual(["node4"]);
    expect(site.cluster.host("node4").definitionText).toBe(second);
  });

  test("of a node without a vote is set aside", () => {
    const rewrite = (text: string) =>
      text.replace("node4: 10.77.0.4", "node4: { addresses: [10.77.0.4], votes: 0 }");
    const site = new OutageCluster({ nodes: 4, ...UNFENCED, rewrite });
    site.shutDown("node3");
    site.edit("node1", "second");
    lose(site, "node1", "node2");
    site.boot("node3");
    expect(recovered(site, "node4", ["node1", "node2"])).toMatchObject({ stateOf: "node3" });
    expect(setAside(site, "node3")).toEqual(["node4"]);
  });

  test("is not that of a survivor with an empty disk", () => {
    const { site } = twoOfFive();
    site.powerOff("node5");
    site.cluster.host("node5").loseDisk();
    site.boot("node5");
    expect(recovered(site, "node5", MAJORITY)).toMatchObject({ stateOf: "node4" });
    expect(site.status("node5").quorum).toMatchObject({ quorate: true, votes: 2 });
  });

  test("may be older than a change that its node knows to have lost", () => {
    const site = new OutageCluster({ nodes: 3, ...UNFENCED });
    const host = site.cluster.host("node3");
    const early = host.disk.contents();
    site.edit("node1", "second");
    lose(site, "node1", "node2");
    host.powerOff();
    const lastChange = host.disk.contents().get(LAST_CHANGE_KEY)!;
    host.loseDisk(new Map([...early, [LAST_CHANGE_KEY, lastChange]]));
    site.boot("node3");
    recovered(site, "node3", ["node1", "node2"]);
    expect(site.holders()).toEqual(["node3"]);
  });

  test("is in the newest epoch, even if a log of an earlier one has a later term", () => {
    const log = {
      hasVote: true,
      absent: [],
      summary: { definition: null, overrides: [], records: [] },
    };
    const survivors = [
      { ...log, name: "node1", epoch: "a", lastIndex: 90, lastTerm: 2_000 },
      { ...log, name: "node2", epoch: "a b", lastIndex: 50, lastTerm: 1_005 },
    ];
    expect(chooseKeeper(survivors)).toMatchObject({ name: "node2" });
  });

  test("is the same for two operators at once", () => {
    const { site, second } = twoOfFive();
    const replies: ControlReply[] = [];
    for (const name of ["node4", "node5"])
      site.cluster.host(name).request(recover(MAJORITY), (reply) => replies.push(reply));
    site.cluster.runFor(5_000);
    expect(replies.map((each) => each.ok || each.code).sort()).toEqual(["HAS_QUORUM", true]);
    bringBack(site, ...MAJORITY);
    site.expectUnited(second);
  });
});

describe("the command is refused", () => {
  function expectRefused(site: OutageCluster, on: string, off: string[], code: string): void {
    const before = site.cluster.hosts.map(({ name }) => epochOf(site, name));
    expect(site.ask(on, recover(off))).toMatchObject({ ok: false, code });
    site.cluster.runFor(2_000);
    expect(site.cluster.hosts.map(({ name }) => epochOf(site, name))).toEqual(before);
  }

  test("with quorum, and so a second time", () => {
    const site = new OutageCluster({ nodes: 3 });
    lose(site, "node1");
    expectRefused(site, "node3", ["node1"], "HAS_QUORUM");
    lose(site, "node2");
    recovered(site, "node3", ["node1", "node2"]);
    expectRefused(site, "node3", ["node1", "node2"], "HAS_QUORUM");
  });

  test("unless it names exactly the absent nodes", () => {
    const { site } = twoOfFive();
    expectRefused(site, "node4", [], "NOT_CONFIRMED");
    expectRefused(site, "node4", ["node1", "node2"], "NOT_CONFIRMED");
    expectRefused(site, "node4", [...MAJORITY, "node5"], "NODE_ALIVE");
    expectRefused(site, "node4", [...MAJORITY, "node9"], "UNKNOWN_NODE");
  });

  test("while a named node is heard, although it is not a member", () => {
    const site = oneOfThree(UNFENCED);
    site.cluster.network.cutPath("node3", 0, "node1");
    bringBack(site, "node1");
    expectRefused(site, "node3", ["node1", "node2"], "NODE_ALIVE");
  });

  test("while a named node writes to the shared disk", () => {
    let beat = 0;
    const wrap = rewritingInputs((input) =>
      input.kind === "tie-breaker-answer" && input.answer.kind === "register"
        ? { ...input, answer: { ...input.answer, beats: { node1: ++beat } } }
        : input,
    );
    const site = new OutageCluster({ nodes: 4, ...UNFENCED, quorum: "disk: /dev/shared", wrap });
    site.split(MAJORITY, ["node4"]);
    site.cluster.runFor(20_000);
    expectRefused(site, "node4", MAJORITY, "NODE_ALIVE");
  });

  test("until a daemon that has just started could have heard the others", () => {
    const site = new OutageCluster({ nodes: 3, ...UNFENCED });
    site.shutDown("node3");
    site.cluster.power.pressButton("node3", 1);
    site.cluster.runUntil(() => site.cluster.host("node3").daemon !== undefined, 5_000, 1);
    const reply = site.ask("node3", recover(["node1", "node2"]));
    expect(reply).toMatchObject({ ok: false, code: "NOT_READY" });
  });

  test("if a survivor cannot write its state", () => {
    const { site } = twoOfFive();
    site.cluster.host("node4").disk.isFull = true;
    site.cluster.runFor(25_000);
    expectRefused(site, "node5", MAJORITY, "NOT_READY");
  });

  test("if a survivor does not answer", () => {
    const { site } = twoOfFive();
    site.cluster.host("node5").pause(20_000);
    expectRefused(site, "node4", MAJORITY, "TIMED_OUT");
  });

  test("if the survivors were recovered separately", () => {
    const { site } = twoOfFive({ ...UNFENCED, resources: "  web: { agent: dummy }\n" });
    site.powerOff("node5");
    site.cluster.runFor(5_000);
    recovered(site, "node4", [...MAJORITY, "node5"]);
    site.powerOff("node4");
    site.boot("node5");
    recovered(site, "node5", [...MAJORITY, "node4"]);
    site.powerOff("node5");
    site.boot("node4", "node5");
    expectRefused(site, "node4", MAJORITY, "STATE_CONFLICT");
  });

  test("if expected-votes counts votes that no node has", () => {
    const site = oneOfThree({ quorum: "expected-votes: 4" });
    expectRefused(site, "node3", ["node1", "node2"], "UNSUPPORTED");
  });
});
