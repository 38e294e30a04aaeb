import { expect, test } from "vitest";
import { mayPeerBeActive, reasonToWait } from "../../src/drbd/awaited-peers.ts";
import type { StatusReport } from "../../src/model/reports/status-report.ts";
import type { SimulatedCluster } from "./simulated-cluster.ts";
import type { SimulatedHost } from "./simulated-host.ts";
import {
  asked,
  dcOf,
  profileOf,
  smallCluster,
  smallDefinition,
  statusOf,
} from "./small-cluster.ts";

/** Three nodes and a witness, which is the DC in the end. */
function define(names: readonly string[]): string {
  const witness = "node3: { addresses: [10.77.0.3], role: witness }";
  return smallDefinition(names, { fencing: "", properties: "grace-period: 0" }).replace(
    "node3: 10.77.0.3",
    witness,
  );
}

interface Scene {
  readonly cluster: SimulatedCluster;
  readonly first: SimulatedHost;
  readonly last: SimulatedHost;
  readonly others: readonly string[];
}

function scene(): Scene {
  const { cluster } = smallCluster(5, profileOf("calm", 4), define);
  cluster.startAll();
  cluster.runFor(20_000);
  expect(dcOf(cluster).name).toBe("node3");
  const others = ["node1", "node2", "node3"];
  return { cluster, first: cluster.host("node1"), last: cluster.host("node4"), others };
}

function leave({ cluster, last }: Scene): void {
  last.deliver({ kind: "shutdown", mode: "leave" });
  expect(cluster.runUntil(() => last.daemon === undefined, 10_000)).toBe(true);
}

function parted({ cluster, first, last }: Scene): void {
  cluster.network.cutBetween([first.name], [last.name], 1);
  cluster.network.cutBetween([last.name], [first.name], 1);
  cluster.runFor(5_000);
}

/** Each row: a name, the time to wait, the events, and the DC's description of the last node. */
const KINDS: readonly [string, number, (scene: Scene) => void, RegExp][] = [
  ["switched off", 5_000, ({ last }) => last.powerOff(), /^lost: not heard for (4.9|5)/],
  ["left", 5_000, leave, /^left cleanly$/],
  [
    "left, was started again, and died before it could join",
    5_000,
    (all) => {
      leave(all);
      all.cluster.network.cutBetween(all.others, [all.last.name], 1);
      all.last.startDaemon();
      all.cluster.runFor(3_000);
      all.last.powerOff();
    },
    /^has not joined since it was started again: not heard for (4.9|5)/,
  ],
  [
    "its firewall lets nothing in",
    5_000,
    ({ cluster, last, others }) => cluster.network.cutBetween(others, [last.name], 1),
    /^lost: heard, but does not hear node1, node2, node3$/,
  ],
  ["hangs", 30_000, ({ last }) => last.blockMain(60_000), /^lost: its daemon hangs$/],
  [
    "hung, and is off by now",
    5_000,
    ({ cluster, last }) => {
      last.blockMain(60_000);
      cluster.runFor(30_000);
      last.powerOff();
    },
    /^lost: not heard for (4.9|5)/,
  ],
  ["cut off from one of three", 0, parted, /^lost: alive, but cut off from node1$/],
  [
    "not cut off any more",
    500,
    (all) => {
      parted(all);
      all.cluster.network.healAll();
    },
    /^lost: in contact with node1 again, and joins in \d+ ms if that lasts$/,
  ],
];

test.each(KINDS)(
  "status gives one reason for a missing node: %s",
  (_kind, afterMs, play, words) => {
    const all = scene();
    play(all);
    all.cluster.runFor(afterMs);
    const missing = statusOf(all.cluster).nodes.filter(({ state }) => state !== "online");
    expect(missing).toEqual([expect.objectContaining({ name: "node4", state: "offline" })]);
    expect(missing[0]?.detail).toMatch(words);
  },
);

test("status explains a node that never started, and an excluded node explains its peers", () => {
  const { cluster } = smallCluster(5, profileOf("calm", 4), define);
  for (const name of ["node1", "node2", "node3"]) cluster.host(name).startDaemon();
  cluster.runFor(20_000);
  const never = statusOf(cluster).nodes.find(({ name }) => name === "node4");
  expect(never?.detail).toMatch(/^never heard by node\d, which was started \d+ s ago$/);

  const all = scene();
  parted(all);
  let report: StatusReport | undefined;
  all.last.request({ method: "status" }, (reply) => {
    report = reply.ok ? (reply.result as StatusReport) : undefined;
  });
  all.cluster.runFor(3_000);
  const missing = report?.nodes.filter(({ state }) => state !== "online");
  expect(missing?.map(({ detail }) => detail)).toEqual([
    "lost: alive, but cut off from node4",
    "lost: node2 continues without this side, which is cut off from node1",
    "lost: node3 continues without this side, which is cut off from node1",
  ]);
});

function withWitness(text: string): string {
  return text.replace("node3: 10.77.0.3", "node3: { addresses: [10.77.0.3], role: witness }");
}

/** A cluster of three nodes, of which node3 has not started and has not been fenced yet. */
function withoutNode3(text: (names: readonly string[]) => string): SimulatedCluster {
  const { cluster } = smallCluster(5, profileOf("calm", 3), text);
  for (const name of ["node1", "node2"]) cluster.host(name).startDaemon();
  cluster.runFor(10_000);
  return cluster;
}

test("a node that the DC has never seen is unclean until it is fenced, and DRBD waits for that", () => {
  const cluster = withoutNode3((names) => smallDefinition(names));
  const report = statusOf(cluster);
  expect(report.nodes[2]).toMatchObject({ state: "unclean", why: { code: "UNSEEN" } });
  expect(reasonToWait(report, [["node3"]])).toBe("node3 is lost, and not fenced yet");
  expect(mayPeerBeActive(report, "disk")).toBe(true);

  cluster.runUntil(() => statusOf(cluster).nodes[2]?.state !== "unclean", 60_000);
  expect(statusOf(cluster).nodes[2]?.why?.code).toBe("FENCED");
  expect(reasonToWait(statusOf(cluster), [["node3"]])).toBeUndefined();
});

test.each<[string, (names: readonly string[]) => string]>([
  ["without fencing", (names) => smallDefinition(names, { fencing: "" })],
  [
    "without startup-fencing",
    (names) => smallDefinition(names, { properties: "startup-fencing: false" }),
  ],
  ["if it is a witness", (names) => withWitness(smallDefinition(names))],
])("a node that the DC has never seen is only offline %s", (_case, text) => {
  const { nodes } = statusOf(withoutNode3(text));
  expect(nodes[2]).toMatchObject({ state: "offline", why: { code: "UNSEEN" } });
});

test.each([
  ["gt", "offline", "UNSEEN"],
  ["lt", "unclean", "FENCED"],
])("status agrees with the planner on startup-fencing under a rule: %s", (operator, state, end) => {
  const set = `{ rule: "date ${operator} 1971-01-01", values: { startup-fencing: false } }`;
  const cluster = withoutNode3((names) => `${smallDefinition(names)}properties: [${set}]\n`);
  expect(statusOf(cluster).nodes[2]?.state).toBe(state);
  cluster.runUntil(() => statusOf(cluster).nodes[2]?.why?.code !== "UNSEEN", 60_000);
  expect(statusOf(cluster).nodes[2]?.why?.code).toBe(end);
});

test("an unseen node that becomes a witness stays unclean until it is fenced", () => {
  const cluster = withoutNode3((names) => smallDefinition(names));
  const text = withWitness(dcOf(cluster).definitionText!);
  expect(asked(cluster, { method: "config-apply", text, author: "t" })?.ok).toBe(true);
  expect(statusOf(cluster).nodes[2]).toMatchObject({ role: "witness", state: "unclean" });
  cluster.runUntil(() => statusOf(cluster).nodes[2]?.state !== "unclean", 60_000);
  expect(statusOf(cluster).nodes[2]?.why?.code).toBe("FENCED");
});
