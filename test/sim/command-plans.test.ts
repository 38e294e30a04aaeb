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

describe("--dry-run", () => {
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
