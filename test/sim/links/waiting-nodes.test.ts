import { describe, expect, test } from "vitest";
import type { NodeInput } from "../../../src/controller/contracts/node-io.ts";
import { encodeMessage } from "../../../src/controller/contracts/node-message.ts";
import { findProblems } from "../../../src/health/problems.ts";
import type { ClusterRun } from "../cluster-simulation.ts";
import { withPeersAt } from "../earlier-peers.ts";
import type { SimulatedHost } from "../simulated-host.ts";
import { dcOf } from "../small-cluster.ts";
import {
  beforeBoot,
  LASTING_MS,
  linkScenario,
  startByInit,
  withWaitingNode,
} from "./link-scenario.ts";

const POLICIES = ["stop", "freeze", "ignore", "demote", "suicide"] as const;

describe("a broken link between two data nodes", () => {
  test.each([1, 2, 3])(
    "the server stays, and the other node is fenced at most once (seed %i)",
    (id) => {
      const { cluster, hosts, strike, losses, starts, owners, membersOf } = linkScenario({
        id,
        service: "replicated",
      });
      const [dc, server, other] = hosts;
      strike();
      cluster.runFor(LASTING_MS);
      expect([[], [other.name]]).toContainEqual(losses);
      expect(starts).toEqual([]);
      expect(owners()).toEqual([server.name]);
      cluster.network.healAll();
      expect(cluster.runUntil(() => membersOf(dc)?.length === 3, 10_000)).toBe(true);
    },
  );

  test.each(POLICIES)("a node that boots waits, and nobody loses power (%s)", (policy) => {
    const { cluster, dc, server, losses, starts, membersOf } = withWaitingNode({ policy });
    cluster.runFor(LASTING_MS);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(membersOf(dc)).toEqual([dc.name, server.name]);
  });

  test("the service does not return to a preferred node that cannot join", () => {
    const { cluster, hosts, shutDown, strike, boot, losses, starts } = linkScenario();
    const [, preferred, other] = hosts;
    shutDown(preferred);
    strike();
    boot(preferred);
    cluster.runFor(LASTING_MS);
    expect({ losses, starts }).toEqual({ losses: [], starts: [other.name] });
  });

  test("status on both sides names the broken link", () => {
    const { dc, server, other, statusOn } = withWaitingNode();
    const rowOf = (host: SimulatedHost, { name }: SimulatedHost) =>
      statusOn(host).nodes.find((row) => row.name === name);
    for (const host of [dc, server]) {
      expect(rowOf(host, other)).toMatchObject({
        state: "offline",
        why: { code: "WAITING", isIdle: true },
      });
      expect(rowOf(host, other)?.detail).toContain(server.name);
    }
    expect(rowOf(other, server)?.detail).toBe(`alive, but cut off from ${other.name}`);
  });

  test("status on the waiting node says that the others continue, and suggests no fencing", () => {
    const { other, statusOn } = withWaitingNode();
    const problems = JSON.stringify(findProblems(statusOn(other)));
    expect(problems).toContain("the other nodes have quorum");
    expect(problems).not.toMatch(/fence/);
  });

  test("a node that returns after a long time blames nobody for the silence", () => {
    const { cluster, hosts, cut, statusOn } = linkScenario({
      nodes: 5,
      witness: "other",
      service: "replicated",
    });
    const witness = hosts[4];
    cut(witness, [hosts[1]]);
    cluster.runFor(40_000);
    cluster.network.healAll();
    cluster.runFor(20_000);
    expect(dcOf(cluster)).toBe(witness);
    expect(statusOn(witness).warnings.map(({ code }) => code)).not.toContain("NODE_FLAPPING");
  });

  test("the waiting node takes over once the member that it cannot reach is gone", () => {
    const { cluster, server, other, owners, losses } = withWaitingNode();
    server.powerOff();
    expect(cluster.runUntil(() => owners()[0] === other.name, 20_000)).toBe(true);
    expect(losses).toEqual([server.name]);
  });

  test.each(["dc", "server", "other"] as const)(
    "a restart of the daemon on the %s node changes nothing",
    (role) => {
      const site = withWaitingNode();
      const { cluster, dc, server, losses, starts, membersOf } = site;
      site[role].upgradeDaemon(3_000);
      cluster.runFor(LASTING_MS);
      expect({ losses, starts }).toEqual({ losses: [], starts: [] });
      expect(membersOf(dc)).toEqual([dc.name, server.name]);
    },
  );
});

describe("the report of a waiting node", () => {
  test.each(POLICIES)(
    "a service that was started at boot is stopped without fencing (%s)",
    (policy) => {
      const { cluster, other, boot, losses } = beforeBoot({ policy, service: "replicated" });
      boot(other);
      startByInit(other, "replica");
      cluster.runFor(LASTING_MS);
      expect([...other.world.active().keys()]).toEqual([]);
      expect(losses).toEqual([]);
    },
  );

  test("a node that cannot stop such a service is fenced", () => {
    const { cluster, other, boot, losses, starts } = beforeBoot({ service: "replicated" });
    other.world.faults = (_host, _resource, action) =>
      action === "stop" ? { kind: "fail", rc: 1 } : undefined;
    boot(other);
    startByInit(other, "replica");
    cluster.runFor(LASTING_MS);
    expect({ losses, starts }).toEqual({ losses: [other.name], starts: [] });
  });

  test("a node that is still probing is shown as unclean, and is not fenced", () => {
    const { cluster, dc, other, boot, losses, statusOn } = beforeBoot();
    other.world.latencyMin = 8_000;
    boot(other);
    cluster.runFor(6_000);
    const { nodes, transition } = statusOn(dc);
    expect(nodes.find(({ name }) => name === other.name)).toMatchObject({
      state: "unclean",
      why: { code: "WAITING", isIdle: false },
    });
    expect(transition.waitsFor).toEqual({ code: "PROBING", nodes: [other.name] });
    cluster.runFor(LASTING_MS);
    expect(losses).toEqual([]);
  });

  test("a member relays it to a DC that does not hear the node", () => {
    const cuts = [
      [0, 2],
      [2, 0],
    ] as const;
    const { cluster, dc, other, statusOn, losses } = withWaitingNode({ cuts });
    cluster.runFor(LASTING_MS);
    expect(dcOf(cluster)).toBe(dc);
    expect(statusOn(dc).nodes.find(({ name }) => name === other.name)?.why).toMatchObject({
      code: "WAITING",
      isIdle: true,
    });
    expect(losses).toEqual([]);
  });

  test("nothing starts on the node until its admission is committed", () => {
    const { cluster, hosts, shutDown, strike, boot, owners } = linkScenario();
    const [dc, preferred] = hosts;
    shutDown(preferred);
    strike();
    boot(preferred);
    cluster.runFor(10_000);
    for (const { disk } of hosts) disk.latencyMin = 300;
    cluster.network.healAll();
    expect(cluster.runUntil(() => owners()[0] === preferred.name, 20_000, 1)).toBe(true);
    expect(cluster.observe(dc)?.cib?.attributes).toContainEqual(
      expect.objectContaining({
        node: preferred.name,
        name: "#fencing-admitted",
        value: `${preferred.incarnation} 1`,
      }),
    );
  });

  test("it is void once the node has been admitted, however late it is relayed", () => {
    const site = linkScenario({ nodes: 5, witness: "other", policy: "freeze" });
    const { cluster, cut, mend, owners, losses } = site;
    const [dc, server, third, fourth, witness] = site.hosts;
    const rest = [dc, third, fourth];
    site.shutDown(server);
    cut(server, rest);
    site.boot(server);
    cluster.runFor(10_000);
    // Only the witness has the report, and it misses the admission.
    cut(witness, [server, ...rest]);
    mend(server, rest);
    expect(cluster.runUntil(() => owners()[0] === server.name, 60_000)).toBe(true);
    cluster.runFor(5_000);
    cut(server, rest);
    mend(witness, rest);
    expect(cluster.runUntil(() => ![undefined, server.name].includes(owners()[0]), 30_000)).toBe(
      true,
    );
    expect(losses.filter((name) => name !== witness.name)).toEqual([server.name]);
  });
});

describe("a daemon that has not had quorum", () => {
  const moreResources =
    "  r2: { agent: dummy, meta: { requires: nothing, harmless-twice: true } }\n";

  test("with `ignore`, starts only what requires no fencing, and fences nobody", () => {
    const site = linkScenario({
      nodes: 4,
      server: 0,
      witness: "none",
      policy: "ignore",
      moreResources,
    });
    const { cluster, hosts, losses, starts } = site;
    for (const host of hosts.toReversed()) site.shutDown(host);
    starts.length = 0;
    for (const host of hosts.slice(0, 2)) site.boot(host);
    for (const host of hosts.slice(2)) site.cut(host, hosts.slice(0, 2));
    for (const host of hosts.slice(2)) site.boot(host);
    cluster.runFor(LASTING_MS);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(hosts.some(({ world }) => world.active().has("r2"))).toBe(true);
  });

  test("with `ignore`, does not act on its records of who has left", () => {
    const site = linkScenario({ server: 0, witness: "none", policy: "ignore", moreResources });
    const [last, ...others] = site.hosts;
    for (const host of [...others, last]) site.shutDown(host);
    site.starts.length = 0;
    site.boot(last);
    site.cluster.runFor(LASTING_MS);
    expect(site.starts).toEqual([]);
  });

  test.each(["device", "watchdog"] as const)(
    "starts nothing after all nodes have booted (%s)",
    (fencing) => {
      const site = linkScenario({ server: 0, witness: "none", policy: "ignore", fencing });
      const { cluster, hosts, losses, starts } = site;
      const [isolated, ...others] = hosts;
      for (const host of hosts.toReversed()) site.shutDown(host);
      starts.length = 0;
      site.cut(isolated, others);
      for (const host of hosts) site.boot(host);
      cluster.runFor(2 * LASTING_MS);
      expect(starts).toHaveLength(1);
      expect(starts).not.toContain(isolated.name);
      expect([[], [isolated.name]]).toContainEqual(losses);
    },
  );

  test.each(POLICIES)("does not fence the serving node of a pair (%s)", (policy) => {
    const site = linkScenario({ nodes: 2, server: 0, witness: "none", policy });
    const { cluster, hosts, losses, starts } = site;
    const [server, other] = hosts;
    site.shutDown(other);
    site.cut(other, [server]);
    site.boot(other);
    cluster.runFor(LASTING_MS);
    expect({ losses, starts }).toEqual({ losses: [], starts: [] });
    expect(site.owners()).toEqual([server.name]);
  });
});

test("a minority with `ignore` does not fence the majority", () => {
  const site = linkScenario({ server: 0, witness: "none", policy: "ignore" });
  const [server, ...others] = site.hosts;
  site.cut(server, others);
  site.cluster.runFor(LASTING_MS);
  expect(site.losses).toEqual([server.name]);
});

test("half of four nodes with `ignore` fence the other half and take over", () => {
  const { cluster, hosts, owners } = linkScenario({ nodes: 4, witness: "none", policy: "ignore" });
  const [, server, , last] = hosts;
  for (const host of [server, last]) host.powerOff();
  expect(cluster.runUntil(() => owners().length > 0, 20_000)).toBe(true);
});

test.each([
  { server: 0, partner: 1 },
  { server: 0, partner: 3 },
  { server: 1, partner: 2 },
  { server: 1, partner: 3 },
] as const)(
  "in an even split of four nodes with `ignore`, only the idle half loses power ($server, $partner)",
  ({ server, partner }) => {
    const site = linkScenario({ nodes: 4, server, witness: "none", policy: "ignore" });
    const serving = [site.hosts[server], site.hosts[partner]];
    const idle = site.hosts.filter((host) => !serving.includes(host));
    for (const host of serving) site.cut(host, idle);
    site.cluster.runFor(LASTING_MS);
    expect(site.losses.toSorted()).toEqual(idle.map(({ name }) => name).sort());
    expect(site.owners()).toEqual([site.hosts[server]!.name]);
    expect(site.starts).toEqual([]);
  },
);

test.each([
  { server: 0, partner: 3 },
  { server: 1, partner: 2 },
  { server: 1, partner: 3 },
] as const)(
  "beside release 0.4, which takes no turns, the serving half does not go first ($server, $partner)",
  ({ server, partner }) => {
    const setup = { nodes: 4, server, witness: "none", policy: "ignore" } as const;
    const site = linkScenario(setup, { wrap: withPeersAt(4) });
    const serving = [site.hosts[server], site.hosts[partner]];
    const idle = site.hosts.filter((host) => !serving.includes(host));
    for (const host of serving) site.cut(host, idle);
    site.cluster.runFor(LASTING_MS);
    // Both halves wait here, so the names decide.
    const later = idle.some(({ name }) => name === "node1") ? serving : idle;
    expect(site.losses.toSorted()).toEqual(later.map(({ name }) => name).sort());
    expect(site.owners()).toHaveLength(1);
  },
);

test("beside release 0.4, a half waits for one turn after priority-fencing-delay", () => {
  const delayMs = 15_000;
  const moreProperties = `, priority-fencing-delay: ${delayMs}ms`;
  const untilFirstLoss = (run: Pick<ClusterRun, "wrap">): number => {
    const setup = { nodes: 4, server: 0, witness: "none", policy: "ignore" } as const;
    const { cluster, hosts, losses, cut } = linkScenario({ ...setup, moreProperties }, run);
    const began = cluster.queue.now;
    for (const host of hosts.slice(0, 2)) cut(host, hosts.slice(2));
    expect(cluster.runUntil(() => losses.length > 0, LASTING_MS)).toBe(true);
    return cluster.queue.now - began;
  };
  // A half of release 0.4 would give its order after exactly one such delay.
  const waitedMs = untilFirstLoss({ wrap: withPeersAt(4) }) - untilFirstLoss({});
  expect(Math.round(waitedMs / delayMs)).toBe(2);
});

test("a member that has served a later term than the DC's forces an election", () => {
  let pending: NodeInput | undefined;
  const wrap: ClusterRun["wrap"] = (node) => ({
    nextDeadline: () => node.nextDeadline(),
    step(now, input) {
      const extra = input.kind === "clock" ? undefined : pending;
      if (extra === undefined) return node.step(now, input);
      pending = undefined;
      return [...node.step(now, input), ...node.step(now, extra)];
    },
  });
  const { cluster, hosts, owners } = linkScenario({ witness: "none", fencing: "none" }, { wrap });
  const [dc, server, other] = hosts;
  const term = cluster.observe(dc)!.term + 5;
  // As from a failed candidate that coordinated this node for a moment.
  const payload = encodeMessage({ t: "collect", by: { term, acting: false } });
  const sender = { node: server.name, incarnation: server.incarnation, at: other.now() };
  pending = { kind: "peer", event: { kind: "message", ...sender, payload } };
  other.request({ method: "status" }, () => undefined);
  cluster.runFor(5_000);
  expect(cluster.observe(dcOf(cluster)!)!.term).toBeGreaterThan(term);
  server.deliver({ kind: "shutdown", mode: "leave" });
  expect(cluster.runUntil(() => owners().some((name) => name !== server.name), 10_000)).toBe(true);
});

test("beside release 0.4, no node advertises seats or counts on a report", () => {
  const { cluster, dc, statusOn } = withWaitingNode({}, { wrap: withPeersAt(4) });
  expect(statusOn(dc).nodes.map(({ why }) => why?.code)).not.toContain("WAITING");
  expect(cluster.trace.lines().filter((line) => line.includes("waiting-outside"))).toEqual([]);
});

test("without fencing, a server that is cut off as its daemon returns has stopped before another starts", () => {
  const site = linkScenario({ witness: "none", fencing: "none" });
  const { cluster, owners } = site;
  const [dc, server, other] = site.hosts;
  server.upgradeDaemon(100);
  // The DC has heard the new incarnation, which has heard nobody.
  expect(cluster.runUntil(() => server.daemon === undefined, 2_000, 1)).toBe(true);
  cluster.network.cutBetween([dc.name, other.name], [server.name], cluster.links);
  expect(cluster.runUntil(() => site.membersOf(dc)?.length === 2, 500, 1)).toBe(true);
  site.cut(server, [dc, other]);
  const hasMoved = () => owners().some((name) => name !== server.name);
  expect(cluster.runUntil(hasMoved, 20_000, 10)).toBe(true);
  expect(owners()).not.toContain(server.name);
});
