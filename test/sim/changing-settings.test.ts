import { expect, test } from "vitest";
import { type GraceSetup, graceCluster, isolate } from "./grace-cluster.ts";
import { asked, dcOf, statusOf } from "./small-cluster.ts";

type Edit = (text: string) => string;

const messaging =
  (values: string): Edit =>
  (text) =>
    `${text}messaging: { ${values} }\n`;
const quorum =
  (values: string): Edit =>
  (text) =>
    text.replace("quorum: {", `quorum: { ${values}`);
const votes =
  (nodes: string, count: number): Edit =>
  (text) =>
    text.replace(
      RegExp(`(node[${nodes}]): (10[\\d.]+)`, "g"),
      `$1: { addresses: $2, votes: ${count} }`,
    );

function running(fencing: GraceSetup["fencing"], down?: string) {
  const { cluster, acts } = graceCluster({ nodes: 3, fencing });
  if (down !== undefined) {
    cluster.host(down).deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(3_000);
    acts.length = 0;
  }
  const original = dcOf(cluster).definitionText!;
  const apply = (edit: Edit, how: { dryRun?: true } = {}) => {
    const reply = asked(cluster, {
      method: "config-apply",
      text: edit(original),
      author: "t",
      ...how,
    });
    return reply?.ok === true ? "applied" : reply?.code;
  };
  return { cluster, acts, apply };
}

test("the port and the key's path are refused, unless the edit only spells out the default", () => {
  const { apply } = running("devices");
  expect(apply(messaging("port: 7701"))).toBe("NEEDS_STOPPED_DAEMONS");
  expect(apply(messaging("key-file: /k"), { dryRun: true })).toBe("NEEDS_STOPPED_DAEMONS");
  expect(apply(messaging("port: 7700"))).toBe("applied");
});

test("votes that would end the quorum are refused until the absent node is back", () => {
  const { cluster, apply } = running("devices", "node1");
  // The last edit ends with quorum, but the absent node would get its votes first.
  for (const edit of [votes("1", 5), votes("2", 0), quorum("expected-votes: 4"), votes("123", 3)]) {
    expect(apply(edit)).toBe("NEEDS_STAGES");
  }
  cluster.host("node1").startDaemon();
  cluster.runFor(5_000);
  expect(apply(quorum("expected-votes: 6"))).toBe("NEEDS_STAGES");
  expect(apply(votes("123", 3))).toBe("applied");
});

test("a running node must keep a link, but a stopped one may get any address", () => {
  const { apply } = running("devices", "node3");
  const addresses = (from: string, to: string) =>
    apply((text) => text.replace(from, to), { dryRun: true });
  expect(addresses("10.77.0.2", "10.77.0.22")).toBe("NEEDS_STAGES");
  expect(addresses("10.77.0.2", "[10.78.0.2, 10.77.0.2]")).toBe("NEEDS_STAGES");
  expect(addresses("10.77.0.2", "[10.77.0.2, 10.78.0.2]")).toBe("applied");
  expect(addresses("10.77.0.3", "10.77.0.33")).toBe("applied");
});

test("the interval is not lowered during the wait for a watchdog", () => {
  const { cluster, apply } = running("watchdog");
  isolate(cluster, "node1");
  cluster.runFor(3_000);
  expect(apply(messaging("advert-interval: 50ms"))).toBe("NEEDS_STAGES");
  cluster.runFor(15_000);
  expect(apply(messaging("advert-interval: 50ms"))).toBe("applied");
});

test.each<[string, Edit]>([
  ["a longer interval", messaging("advert-interval: 700ms")],
  ["a tie-breaker", quorum("disk: /dev/shared, wait-for-all: true")],
  ["more votes", votes("1", 5)],
  [
    "three new nodes",
    (text) => text.replace("nodes: {", "nodes: { a: 10.77.0.7, b: 10.77.0.8, c: 10.77.0.9,"),
  ],
])("%s disturbs nothing, and a node that missed the change rejoins", (_name, edit) => {
  const { cluster, acts, apply } = running("watchdog", "node3");
  expect(apply(edit)).toBe("applied");
  cluster.runFor(6_000);
  cluster.host("node3").startDaemon();
  cluster.runFor(10_000);
  expect(statusOf(cluster).nodes.filter(({ state }) => state === "online")).toHaveLength(3);
  expect(acts).toEqual([]);
});

test.each([
  ["gt", true],
  ["lt", false],
])(
  "status agrees with the planner on stop-all-resources under a rule: %s",
  (operator, isStopped) => {
    const { cluster, acts, apply } = running("devices");
    const set = `{ rule: "date ${operator} 1971-01-01", values: { stop-all-resources: true } }`;
    expect(apply((text) => text.replace(/properties: .*/, `properties: [${set}]`))).toBe("applied");
    cluster.runFor(2_000);
    expect(acts.includes("stop r1 node1")).toBe(isStopped);
    expect(statusOf(cluster).warnings.some(({ code }) => code === "ALL_STOPPED")).toBe(isStopped);
  },
);

test.each<GraceSetup>([
  { nodes: 2, fencing: "devices" },
  { nodes: 5, fencing: "devices" },
  { nodes: 3, fencing: "watchdog" },
])("the order of the steps for stopped daemons is safe at a person's pace: %j", (setup) => {
  const { cluster, acts } = graceCluster(setup);
  const text = dcOf(cluster).definitionText!.replace(
    "properties: {",
    "$& stop-all-resources: true,",
  );
  asked(cluster, { method: "config-apply", text, author: "t" });
  cluster.runFor(1_000);
  acts.length = 0;
  for (const host of cluster.hosts) {
    host.deliver({ kind: "shutdown", mode: "leave" });
    cluster.runFor(15_000);
  }
  for (const host of cluster.hosts.toReversed()) {
    host.startDaemon();
    cluster.runFor(20_000);
  }
  expect(statusOf(cluster).nodes.filter(({ state }) => state === "online")).toHaveLength(
    setup.nodes,
  );
  expect(acts).toEqual([]);
});
