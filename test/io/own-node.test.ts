import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { ownNode } from "../../src/io/host/own-node.ts";

/** Which of these nodes a host is. */
function found(nodes: readonly string[], name: string, addresses: readonly string[] = []) {
  const list = nodes.map((node, index) => `${node}: 10.0.0.${index + 1}`).join(", ");
  const { definition } = loadDefinition(`cluster: c\nnodes: { ${list} }\n`);
  return ownNode(definition!, { name, addresses });
}

test.each([
  [["web1", "web3"], "web3", "web3"],
  [["web1", "web3"], "web3.example.net", "web3"],
  [["web1", "web3"], "WEB3", "web3"],
  [["web1.example.net", "web3.example.net"], "web3", "web3.example.net"],
  [["web3.example.org", "web1"], "web3.example.net", undefined],
  [["web3", "web33"], "web3.example.net", "web3"],
])("of %j the host %s is %s", (nodes, name, node) => {
  expect(found(nodes, name)).toBe(node);
});

test("a host of another name is the node that has its address", () => {
  expect(found(["web1", "web2"], "localhost", ["192.168.1.5", "10.0.0.2"])).toBe("web2");
  expect(found(["web1", "web2"], "web1", ["10.0.0.2"])).toBe("web1");
  expect(found(["web1", "web2"], "localhost", ["10.0.0.1", "10.0.0.2"])).toBe(undefined);
});

test("an IPv6 address counts however it is written", () => {
  const nodes = "{ web1: FD00:0::1, web2: 'fd00::0002' }";
  const { definition } = loadDefinition(`cluster: c\nnodes: ${nodes}\n`);
  expect(ownNode(definition!, { name: "localhost", addresses: ["fd00::1"] })).toBe("web1");
  expect(ownNode(definition!, { name: "localhost", addresses: ["fd00::2"] })).toBe("web2");
});

test("a host that could be two nodes is none", () => {
  expect(found(["web3.example.net", "web3.example.org"], "web3")).toBe(undefined);
});
