import { expect, test } from "vitest";
import type { NodeInput } from "../../src/controller/contracts/node-io.ts";
import type { NodeMachine } from "../../src/controller/node.ts";
import { newNodeMachine } from "./new-node-machine.ts";

function startedNode(nodes: string, quorum = ""): NodeMachine {
  return newNodeMachine(`cluster: alone
nodes: ${nodes}
messaging: { key-file: /k }
${quorum}properties: { fencing-enabled: false }
resources: { r: { agent: dummy } }
`);
}

/** Whether the node runs an agent for that input. */
function acts(machine: NodeMachine, now: number, first: NodeInput): boolean {
  const inputs = [first];
  for (let input = inputs.shift(); input !== undefined; input = inputs.shift()) {
    for (const output of machine.step(now, input)) {
      if (output.kind === "persist") inputs.push({ kind: "stored", token: output.token });
      if (output.kind === "run") return true;
    }
  }
  return false;
}

/** A node that hears nothing more: when it begins to act, in milliseconds. */
function actsAt(machine: NodeMachine, from = 0): number | undefined {
  for (let now = from; now < from + 10_000; now += 10) {
    if (acts(machine, now, { kind: "tick" })) return now;
  }
  return undefined;
}

function peerUp(node: string, at: number): NodeInput {
  const advert = {
    ...{ priority: 100, viewId: "", quorate: false, dc: "", term: 0 },
    ...{ definitionVersion: 0, active: [], activeDigest: "", load: 0 },
  };
  return { kind: "peer", event: { kind: "peer-up", node, incarnation: 1, advert, at } };
}

const TWO = "{ node1: 10.0.0.1, node2: 10.0.0.2 }";
const TIE_BREAKER = "quorum: { auto-tie-breaker: true }\n";
const MANY = `{ ${Array.from({ length: 12 }, (_, i) => `node${i + 1}: 10.0.0.${i + 1}`)} }`;

test("the tie-breaker's node listens first: the other one may be alive, and run everything", () => {
  expect(actsAt(startedNode(TWO, TIE_BREAKER))).toBeGreaterThan(1_000);
});

test("a node without others has nobody to listen for", () => {
  expect(actsAt(startedNode("{ node1: 10.0.0.1 }"))).toBeLessThan(500);
});

test.each([
  ["the tie-breaker's node", TWO, TIE_BREAKER],
  ["one of many", MANY, ""],
])("%s does not act alone while it has yet to read what it heard", (_name, nodes, quorum) => {
  const machine = startedNode(nodes, quorum);
  acts(machine, 0, { kind: "tick" });
  const link = { kind: "link", node: "node2", link: 0, up: true, at: 100 } as const;
  acts(machine, 30_000, { kind: "peer", event: link });
  acts(machine, 40_000, { kind: "tick", heardUntil: 200 });
  expect(machine.observe().coordinates).toBeUndefined();
  expect(machine.nextDeadline()).toBeLessThanOrEqual(40_000);
  expect(actsAt(machine, 40_000)).toBeLessThan(41_000);
});

test("a node that is met in the last moment is waited for until it could be a member", () => {
  const machine = startedNode(TWO);
  acts(machine, 0, { kind: "tick" });
  acts(machine, 1_295, peerUp("node2", 1_295));
  acts(machine, 1_305, { kind: "tick" });
  expect(machine.observe().coordinates).toBeUndefined();
  acts(machine, 1_315, { kind: "tick" });
  expect(machine.observe().coordinates).toMatchObject({ acting: true });
});
