import { describe, expect, test } from "vitest";
import { MessagingNet, type NetOptions } from "./messaging-net.ts";

const NODES = [..."abcdefghijkl"];

/** From the last advertisement of a regular peer, and some hops. */
const DETECTION_MS = 165;

function calmNet(options: Partial<NetOptions> = {}): MessagingNet {
  return new MessagingNet({ nodes: NODES, ...options }).startAll().run(5_030);
}

describe("in a large cluster", () => {
  test.each(["a", "f", "l"])("all miss %s as soon as in a small one", (name) => {
    const net = calmNet();
    net.crash(name);
    const downs = net.run(1_000).told("peer-down");
    expect(downs.map(({ node }) => node)).toEqual(Array(NODES.length - 1).fill(name));
    expect(Math.max(...downs.map(({ at, lastHeard }) => at - lastHeard))).toBeLessThan(
      DETECTION_MS,
    );
  });

  test("only a few nodes ask for one that is a little late", () => {
    const net = calmNet();
    const asking = new Set<string>();
    net.wiretap = ({ from }, to) => {
      if (to !== "group") asking.add(from.address);
    };
    net.crash("f");
    net.run(100);
    // Its lookouts, and their three helpers.
    expect(
      [...asking]
        .map((address) => NODES[Number(address.split(".")[3]) - 1])
        .sort()
        .join(""),
    ).toBe("abcghij");
  });

  test.each(["e", "abc", "bdfhj", "cdefgh"])(
    "both sides of a split miss each other in time: %s",
    (side) => {
      const net = calmNet();
      const others = NODES.filter((name) => !side.includes(name));
      for (const one of side) {
        for (const other of others) {
          net.cut(one, other);
          net.cut(other, one);
        }
      }
      expect(net.run(DETECTION_MS).told("peer-down")).toHaveLength(2 * side.length * others.length);
    },
  );

  test("a node that alone does not hear another gives it up at the bound, and nobody else does", () => {
    const net = calmNet();
    net.cut("a", "k");
    expect(net.run(300).told("peer-down")).toEqual([]);
    expect(net.run(1_000).told("peer-down")).toMatchObject([{ observer: "k", node: "a" }]);
  });

  test("a node that multicast ceases to reach loses nobody", () => {
    const net = calmNet();
    net.deafToGroup.add("h");
    expect(net.run(5_000).told("peer-down")).toEqual([]);
  });

  test("nobody is lost where a tenth of all frames is", () => {
    expect(calmNet({ loss: 0.1 }).run(20_000).told("peer-down")).toEqual([]);
  });
});
