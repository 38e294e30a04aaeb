import { describe, expect, test } from "vitest";
import { MessagingNet } from "./messaging-net.ts";

const NODES = ["a", "b", "c"];

/** A cluster and a copy of it with other addresses, started later; multicast reaches both. */
function clusterAndCopy(): {
  cluster: MessagingNet;
  copy: MessagingNet;
  run: (ms: number) => void;
} {
  const cluster = new MessagingNet({ nodes: NODES }).startAll().run(500);
  const copy = new MessagingNet({ nodes: NODES, site: 9, seed: 7, firstIncarnation: 5000 });
  const join = (one: MessagingNet, other: MessagingNet): void => {
    one.wiretap = (frame, to) => {
      if (to === "group") for (const name of NODES) other.input(name, frame);
    };
  };
  join(cluster, copy);
  join(copy, cluster);
  copy.startAll();
  const run = (ms: number): void => {
    for (let i = 0; i < ms; i++) {
      cluster.run(1);
      copy.run(1);
    }
  };
  return { cluster, copy, run };
}

describe("a copy of the cluster on the same network", () => {
  test("neither takes the other's nodes for its own", () => {
    const { cluster, copy, run } = clusterAndCopy();
    run(5000);
    for (const net of [cluster, copy]) {
      expect(net.told("peer-down")).toEqual([]);
      expect(net.told("name-conflict")).toEqual([]);
      expect(net.told("peer-up", "a").map(({ node }) => node)).toEqual(["b", "c"]);
    }
    expect(cluster.told("elsewhere", "a").map(({ node, address }) => [node, address])).toEqual([
      ["a", "10.0.9.1:7700"],
      ["b", "10.0.9.2:7700"],
      ["c", "10.0.9.3:7700"],
    ]);
  });

  test("a node that has died is not replaced by its copy, nor for a daemon that starts meanwhile", () => {
    const { cluster, run } = clusterAndCopy();
    run(1000);
    cluster.crash("b");
    run(1000);
    expect(cluster.told("peer-down", "a").map(({ node }) => node)).toEqual(["b"]);
    cluster.crash("c");
    cluster.start("c");
    const before = cluster.told("peer-up", "a", "b").length;
    run(5000);
    expect(cluster.told("peer-up", "a", "b")).toHaveLength(before);
    expect(cluster.told("peer-up", "a", "c")).toHaveLength(2);
  });

  test("hosts that were copied with the state of the cluster, and moved, do not take it for theirs", () => {
    const cluster = new MessagingNet({ nodes: NODES }).startAll().run(500);
    const copy = new MessagingNet({ nodes: NODES, site: 9, firstIncarnation: 5000 });
    cluster.wiretap = (frame, to) => {
      if (to === "group") copy.input("a", frame);
    };
    copy.start("a", { nodes: cluster.config("a").nodes });
    copy.post("a", { kind: "configure", config: copy.config("a", { haveMoved: true }) });
    cluster.run(2000);
    expect(copy.told("peer-up")).toEqual([]);
  });
});

test.each(["multicast", "unicast"] as const)(
  "%s: addresses that are translated on the way",
  (transport) => {
    const net = new MessagingNet({ nodes: NODES, transport, isTranslated: true }).startAll();
    net.run(500);
    expect(net.told("peer-up")).toHaveLength(6);
    net.run(5000);
    expect(net.told("peer-down")).toEqual([]);
  },
);

test("a node that missed its new address is heard where it was, until it is heard there", () => {
  const net = new MessagingNet({ nodes: NODES }).startAll().run(500);
  const nodes = net
    .config("a")
    .nodes.map((node) => (node.name === "b" ? { ...node, addresses: ["10.0.0.52"] } : node));
  net.crash("b");
  net.run(1000);
  for (const name of ["a", "c"])
    net.post(name, { kind: "configure", config: net.config(name, { nodes }) });
  net.start("b");
  net.run(500);
  expect(net.told("peer-up", "a", "b")).toHaveLength(2);
});

test.each(["multicast", "unicast"] as const)(
  "%s: a node that was down while all others got new addresses can be told so",
  (transport) => {
    const net = new MessagingNet({ nodes: NODES, transport });
    net.start("b");
    net.start("c");
    net.run(500);
    const nodes = net
      .config("a")
      .nodes.map((node) => (node.name === "a" ? node : { ...node, addresses: ["10.0.0.77"] }));
    net.start("a", { nodes });
    net.run(1500);
    expect(net.told("peer-up", "b", "a")).toHaveLength(1);
    // A large definition arrives only if its segments are acknowledged.
    net.post("b", { kind: "send", to: "a", payload: new Uint8Array(100_000) });
    net.run(1500);
    expect(net.told("message", "a", "b")).toHaveLength(1);
  },
);
