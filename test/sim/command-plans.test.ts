import { describe, expect, test } from "vitest";
import { simulatedCli } from "./simulated-cli.ts";
import {
  profileOf,
  type SmallDefinition,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

const WEB = "  web: { agent: dummy, meta: { resource-stickiness: 0 } }\n";
const AT_HOME = "{ resource: web, node: node1, score: 100 }";

/** A settled cluster in which web prefers node1, with the real CLI. */
async function running(nodes: number, more: SmallDefinition & { readonly rest?: string } = {}) {
  const { cluster } = smallCluster(1, profileOf("fencing", nodes), (names) => {
    const quorum = nodes === 2 ? "quorum: { two-node: true }\n" : "";
    const text = smallDefinition(names, { resources: WEB, location: AT_HOME, ...more });
    return `${text}${more.rest ?? quorum}`;
  });
  cluster.startAll();
  cluster.runFor(15_000);
  const places = (resource = "web"): string[] =>
    cluster.hosts.flatMap(({ name, world }) => (world.active().has(resource) ? name : []));
  const run = (command: string, typed?: string) =>
    simulatedCli(cluster, cluster.hosts.findLast(({ daemon }) => daemon)!.name, command, typed);
  const shutDown = (node: string): void => {
    cluster.host(node).deliver({ kind: "shutdown", mode: "leave" });
    cluster.runUntil(() => cluster.host(node).daemon === undefined, 30_000);
    cluster.runFor(2_000);
  };
  const overrides = (): string[] => statusOf(cluster).overrides.map(({ id }) => id);
  expect((await run("wait --redundant")).exit).toBe(0);
  return { cluster, places, run, shutDown, overrides };
}

describe("resource migrate", () => {
  test("typed twice on a pair, it moves the resource back", async () => {
    const { run, places, overrides } = await running(2);
    await run("resource migrate web --wait");
    expect(places()).toEqual(["node2"]);
    const { exit, out } = await run("resource migrate web --wait");
    expect(out).toMatch(
      /^web is no longer banned from node1\nweb is banned from node2\n +move +web +node2 → node1/,
    );
    expect([exit, places(), overrides()]).toEqual([0, ["node1"], ["ban:web:node2"]]);
  });

  test("keeps its earlier bans while a node is left", async () => {
    const { run, overrides } = await running(3);
    await run("resource migrate web --wait");
    await run("resource migrate web --wait");
    expect(overrides()).toHaveLength(2);
  });

  test.each([
    [
      "node standby node2",
      "resource migrate web",
      "no other node can run web",
      "node2: the node is in standby",
      "paceline node online node2",
    ],
    [
      "node standby node2",
      "resource migrate web node2",
      "web cannot move to node2",
      "node2: the node is in standby",
      "paceline node online node2",
    ],
    [
      "resource ban web node2",
      "resource migrate web",
      "no other node can run web",
      "node2: ",
      "paceline resource clear web",
    ],
    [
      "resource unmanage web",
      "resource migrate web node2",
      "web cannot move to node2",
      "web is unmanaged",
      "paceline resource manage web",
    ],
  ])("after %s, %s is refused", async (first, command, ...parts) => {
    const { run, places, overrides } = await running(2);
    await run(`${first} --wait`);
    const before = overrides();
    const { exit, err } = await run(command);
    for (const part of parts) expect(err).toContain(part);
    expect([exit, places(), overrides()]).toEqual([1, ["node1"], before]);
  });

  test("names the constraint that forbids the destination", async () => {
    const location = `${AT_HOME}, { id: not-there, resource: web, node: node2, score: -INFINITY }`;
    const { run } = await running(3, { location });
    expect((await run("resource migrate web node2")).err).toMatch(/- node2: .*not-there/);
  });
});

const DEPENDENT = {
  resources: `${WEB}  job: { agent: dummy }\n`,
  location: `${AT_HOME}, { resource: job, node: node2, score: -INFINITY } ], colocation: [ { resource: job, with: web, score: INFINITY, influence: false }`,
};

describe("a command that would stop a service", () => {
  test("a move is refused, unless it is forced", async () => {
    const { run, places } = await running(2, DEPENDENT);
    const refused = await run("resource migrate web node2");
    expect(refused.err).toContain("if web moved, job would run nowhere");
    expect([refused.exit, places("job")]).toEqual([1, ["node1"]]);
    expect((await run("resource migrate web node2 --force --wait")).exit).toBe(0);
    expect([places(), places("job")]).toEqual([["node2"], []]);
  });

  test.each(["node standby node1", "resource ban web", "resource stop web"])(
    "%s asks on a terminal, and only warns in a script",
    async (command) => {
      const { run, places, overrides } = await running(2, DEPENDENT);
      const declined = await run(command, "n");
      expect(declined.questions).toEqual(["job would run nowhere. Continue? [y/N] "]);
      expect([declined.exit, overrides()]).toEqual([1, []]);
      const scripted = await run(`${command} --wait`);
      expect(scripted.err).toBe("warning: job would run nowhere\n");
      expect([scripted.exit, places("job")]).toEqual([0, []]);
    },
  );

  test.each(["resource stop job", "node standby node2", "node standby node1 --force"])(
    "%s does not ask",
    async (command) => {
      const { run } = await running(2, DEPENDENT);
      expect(await run(command, "n")).toMatchObject({ exit: 0, questions: [] });
    },
  );
});

describe("node drain", () => {
  test("is refused while another node's absence would end the quorum", async () => {
    const { run, shutDown, overrides } = await running(3);
    shutDown("node1");
    const { exit, err } = await run("node drain node2");
    expect(err).toMatch(
      /node2 cannot be switched off now.*\n *- .*node1 is offline.*\n *- without node2, the cluster would lose quorum/,
    );
    expect([exit, overrides()]).toEqual([1, []]);
    expect((await run("node drain node2 --force")).exit).toBe(0);
  });

  test("is refused while another node is drained, but not for a plain standby", async () => {
    const { run } = await running(3);
    await run("node drain node1");
    expect((await run("node drain node2")).err).toContain("node1 is drained");
    await run("node online node1");
    await run("node standby node1");
    expect((await run("node drain node2")).exit).toBe(0);
  });

  test("is refused while the other node of a pair is in standby", async () => {
    const { run, places } = await running(2);
    await run("node standby node2");
    const { exit, err } = await run("node drain node1");
    expect(err).toMatch(/node2 is in standby\n *- without node1, web would run nowhere/);
    expect([exit, places()]).toEqual([1, ["node1"]]);
  });

  test.each([
    ["a single node", 1, {}, "web would run nowhere"],
    ["a pinned resource", 2, DEPENDENT, "job would run nowhere"],
    [
      "the tie-breaker of a pair",
      2,
      { rest: "quorum: { auto-tie-breaker: true }\n" },
      "would lose quorum",
    ],
  ])("only warns about %s", async (_name, nodes, more, warning) => {
    const { run } = await running(nodes, more);
    const { exit, err } = await run("node drain node1");
    expect(err).toContain(warning);
    expect(exit).toBe(0);
  });

  test("fails if the service does not start elsewhere", async () => {
    const { run, cluster } = await running(2);
    cluster.host("node2").world.faults = (_host, _resource, action) =>
      action === "start" ? { kind: "fail", rc: 1 } : undefined;
    const { exit, err } = await run("node drain node1");
    expect(err).toContain("nothing runs on node1, but the other nodes do not serve web");
    expect(exit).toBe(1);
  });
});

describe("while a rebooted node is still off", () => {
  test("node online --wait also waits for a quorum that needs that node", async () => {
    const { run, shutDown, cluster } = await running(2, {
      rest: "quorum: { auto-tie-breaker: true }\n",
    });
    await run("node drain node1");
    shutDown("node1");
    expect((await run("node online node1 --wait 5s")).exit).toBe(4);
    cluster.queue.after(20_000, () => cluster.host("node1").startDaemon());
    expect((await run("node online node1 --wait")).out).toMatch(/: node1 is online\n$/);
  });

  test("node online says so, and both gates wait for it", async () => {
    const { run, shutDown, cluster } = await running(3);
    await run("node drain node1");
    shutDown("node1");
    expect((await run("node online node1")).out).toMatch(
      /^node1 is no longer in standby\nnode1 is offline/,
    );
    for (const gate of ["node online node1 --wait 5s", "wait 5s --redundant"]) {
      const { exit, err } = await run(gate);
      expect([exit, err]).toEqual([7, expect.stringContaining("node1 is offline")]);
    }
    expect((await run("wait --check")).exit).toBe(0);
    cluster.queue.after(40_000, () => cluster.host("node1").startDaemon());
    expect((await run("node online node1 --wait")).out).toMatch(
      /settled after 4\d.*: node1 is online\n$/,
    );
    expect((await run("wait --redundant")).exit).toBe(0);
  });
});

describe("while a resource is still starting", () => {
  async function starting() {
    const site = await running(2);
    site.cluster.host("node2").world.latencyMin = 3_000;
    await site.run("resource migrate web");
    site.cluster.runFor(1_000);
    return site;
  }

  test("a second move takes it back", async () => {
    const { run, places } = await starting();
    expect((await run("resource migrate web --wait")).exit).toBe(0);
    expect(places()).toEqual(["node1"]);
  });

  test("a standby asks, and a drain is refused", async () => {
    const { run } = await starting();
    expect((await run("node standby node2", "n")).questions).toHaveLength(1);
    expect((await run("node drain node2")).err).toContain("without node2, web would run nowhere");
  });
});

describe("what opposes a move", () => {
  const GROUP = { resources: `${WEB}  job: { agent: dummy }\n  both: { group: [web, job] }\n` };

  test.each([
    ["both", "job"],
    ["job node2", "both node1"],
    ["web", "job node1"],
  ])("a move of %s is replaced by a move of %s in the same group", async (first, second) => {
    const { run, places, overrides } = await running(2, GROUP);
    await run(`resource migrate ${first} --wait`);
    expect((await run(`resource migrate ${second} --wait`)).exit).toBe(0);
    expect([places(), places("job"), overrides().length]).toEqual([["node1"], ["node1"], 1]);
  });

  test.each([
    ["node maintenance node2", "paceline node ready node2"],
    ["resource ban job node2", "paceline resource clear job"],
  ])("after %s, the refusal names %s", async (first, remedy) => {
    const { run } = await running(2, GROUP);
    await run(`${first} --wait`);
    expect((await run("resource migrate web node2")).err).toContain(remedy);
  });

  test("after a failure there, the refusals name the cleanup", async () => {
    const resources = "  web: { agent: dummy, meta: { migration-threshold: 1 } }\n";
    const { run, cluster } = await running(2, { resources });
    cluster.host("node1").world.kill("web");
    cluster.runFor(15_000);
    expect((await run("resource migrate web")).err).toContain("paceline resource cleanup web");
    expect((await run("node drain node2")).err).toMatch(/after a failure.*resource cleanup web/s);
  });
});

describe("a resource that is kept stopped", () => {
  const STOPPED = {
    resources: "  web: { agent: dummy, meta: { target-role: Stopped } }\n",
    location: "{ resource: web, node: node2, score: -INFINITY }",
  };

  test("is named as what keeps its dependent from starting", async () => {
    const { run } = await running(2, {
      resources: `${WEB}  job: { agent: dummy }\n`,
      location: `${AT_HOME} ], order: [ { first: web, then: job }`,
    });
    await run("resource stop web --wait");
    expect((await run("status")).out).toMatch(
      /job does not run: it cannot start on node\d, because web cannot be started/,
    );
  });

  test("starts again after a stop by hand", async () => {
    const { run, places } = await running(2, STOPPED);
    for (const verb of ["start", "stop", "start"])
      expect((await run(`resource ${verb} web --wait`)).exit).toBe(0);
    expect(places()).toEqual(["node1"]);
  });

  test("does not prevent a drain if it is pinned and was started by hand", async () => {
    const { run } = await running(2, STOPPED);
    await run("resource start web --wait");
    expect(await run("node drain node1")).toMatchObject({
      exit: 0,
      err: "warning: web would run nowhere\n",
    });
  });
});

describe("a resource without a successor", () => {
  test("closes the gate if its agent is missing on the other node", async () => {
    const { run, cluster } = await running(2);
    cluster.host("node2").world.faults = () => ({ kind: "fail", rc: 5, isMissing: true });
    await run("resource cleanup web --wait");
    const gate = await run("wait 2s --redundant");
    expect(gate.err).toMatch(/the loss of node1 would stop web .*failed on node2/);
    expect(gate.exit).toBe(7);
    expect((await run("node drain node1")).err).toMatch(/- web: .*failed on node2/);
  });

  test("closes neither gate nor drain if two resources exclude each other, wherever they run", async () => {
    const sticky = "{ agent: dummy, utilization: { cpu: 1 }, meta: { resource-stickiness: 1000 } }";
    const { cluster } = smallCluster(1, profileOf("fencing", 2), (names) =>
      smallDefinition(names, {
        properties: "placement-strategy: utilization",
        resources: `  web: ${sticky}\n  job: ${sticky}\n`,
      }).replace(/10\.77\.0\.\d/g, "{ addresses: [$&], utilization: { cpu: 1 } }"),
    );
    cluster.startAll();
    cluster.runFor(15_000);
    const run = (command: string) => simulatedCli(cluster, "node1", command);
    const free = cluster.hosts.find(({ world }) => !world.active().has("web"))!.name;
    for (const command of [
      "wait --redundant",
      `resource migrate web ${free} --wait`,
      "resource clear web --wait",
      "wait --redundant",
      "node drain node1 --dry-run",
      "node drain node2 --dry-run",
    ])
      expect([command, (await run(command)).exit]).toEqual([command, 0]);
  });
});

test("the drain of a witness depends only on the quorum", async () => {
  const { cluster } = smallCluster(1, profileOf("fencing", 3), (names) =>
    smallDefinition(names).replace("10.77.0.3", "{ addresses: [10.77.0.3], role: witness }"),
  );
  cluster.startAll();
  cluster.runFor(15_000);
  const run = (command: string) => simulatedCli(cluster, "node1", command);
  expect(await run("node drain node3")).toMatchObject({
    exit: 0,
    out: "node3 is a witness, so nothing runs there\n",
  });
  await run("node drain node2");
  expect((await run("node drain node3")).err).toMatch(/lose quorum.*paceline node online node2/s);
});

test("the cause of an outage comes before its effect", async () => {
  const { run, cluster } = await running(3, { fencing: "", properties: "fencing-enabled: false" });
  for (const node of ["node1", "node2"]) await run(`resource ban web ${node} --wait`);
  await run("node standby node3 --wait");
  cluster.host("node1").powerOff();
  cluster.runFor(13_000);
  const { out } = await run("status");
  expect(out).toMatch(
    / no node may run web, so it does not run\n +- node3: the node is in standby/,
  );
  expect(out).toMatch(/! node1 is offline: not heard for 1\d s\n/);
});

test("the plan of a ticket's standby does not call it revoked", async () => {
  const location = `${AT_HOME} ], ticket: [ { ticket: main, resource: web }`;
  const { run } = await running(2, { location });
  await run("ticket grant main --yes --wait");
  expect((await run("ticket standby main")).out).toMatch(/stop +web .* ticket main is in standby/);
});

describe("--dry-run", () => {
  test("of a drain says what the cluster may not move", async () => {
    const { run } = await running(2);
    await run("resource unmanage web --wait");
    expect((await run("node drain node1 --dry-run")).err).toMatch(/the drain would fail.* web /);
  });

  test.each([
    ["node standby node1", "node1 → node2"],
    ["node drain node1", "node1 → node2"],
    ["node online node3", "node3 is no longer in standby"],
    ["node maintenance node1", "node1 is in maintenance"],
    ["node fence node1", "node1 → node2"],
    ["node recover", "will be lost"],
    ["node choose-state node1", "are lost"],
    ["node acknowledge node1", "set aside"],
    ["resource migrate web", "node1 → node2"],
    ["resource ban web", "node1 → node2"],
    ["resource clear job", "node2 → node1"],
    ["resource stop web", "stop"],
    ["resource restart web", "stop"],
    ["resource unmanage web", "web is unmanaged"],
    ["resource maintenance web", "web is in maintenance"],
    ["resource cleanup web", "probed again"],
    ["resource fail web", "counts as failed"],
    ["resource trace web on", "web"],
    ["fence off node1", "node1 → node2"],
    ["fence confirm node1", "counts as off"],
    ["drill web", "node1 → node2"],
  ])("%s shows its plan and changes nothing", async (command, shown) => {
    shared ??= prepared();
    const { run, state } = await shared;
    const before = await state();
    const { exit, out, err } = await run(`${command} --dry-run`);
    expect(out + err).toContain(shown);
    expect([exit, out]).toEqual([0, expect.stringMatching(/^Dry run: nothing was changed/)]);
    expect(JSON.parse((await run(`${command} --dry-run --json`)).out)).toMatchObject({
      dryRun: true,
    });
    expect(await state()).toEqual(before);
  });

  let shared: ReturnType<typeof prepared> | undefined;

  async function prepared() {
    const { run, cluster } = await running(3, {
      resources: `${WEB}${WEB.replace("web", "job")}`,
      location: `${AT_HOME}, ${AT_HOME.replace("web", "job")}`,
    });
    await run("node standby node3 --wait");
    await run("resource migrate job node2 --wait");
    const state = async () => {
      cluster.runFor(1_000);
      return (await run("history --json")).out;
    };
    return { run, state };
  }
});
