import { expect, test } from "vitest";
import { takenForOwn, takenForOwnWords } from "../../src/config/checks/own-network.ts";

const OTHERS = new Map([
  ["node2", ["10.0.0.2", "fd00::2"]],
  ["node3", ["10.0.1.3"]],
]);
const found = (name: string, ...addresses: readonly string[]): string[] =>
  takenForOwn([{ name, addresses }], OTHERS).map(
    (each) => `${each.address}: ${each.nodes.join(" ")}`,
  );

test("an address with its network on lo takes the nodes in that network for this host", () => {
  expect(found("lo", "127.0.0.1/8", "10.0.0.100/24")).toEqual(["10.0.0.100/24: node2"]);
  expect(found("lo", "10.0.0.100/16")).toEqual(["10.0.0.100/16: node2 node3"]);
});

test("elsewhere, and with a prefix length of its own, it does not", () => {
  expect(found("eth0", "10.0.0.1/24", "fd00::1/64")).toEqual([]);
  expect(found("lo", "10.0.0.100/32", "fd00::100/64")).toEqual([]);
});

test("nor may the address of another node be here", () => {
  expect(found("eth0", "10.0.0.2/24", "fd00:0::2/64")).toEqual([
    ...["10.0.0.2/24: node2", "fd00:0::2/64: node2"],
  ]);
});

test("nodes that share one host, to try things out, are well", () => {
  const others = new Map([["b", ["127.0.0.2"]]]);
  expect(takenForOwn([{ name: "lo", addresses: ["127.0.0.1/8"] }], others)).toEqual([]);
});

test("the words have the command that mends it", () => {
  const taken = { address: "10.0.0.100/24", interface: "lo", nodes: ["node2"] };
  expect(takenForOwnWords(taken).hint).toContain(
    "ip address del 10.0.0.100/24 dev lo && ip address add 10.0.0.100/32 dev lo",
  );
});
