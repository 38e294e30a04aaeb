import { describe, expect, onTestFinished, test, vi } from "vitest";
import { AddressWatch } from "../../src/controller/host/address-watch.ts";
import { LocalManager } from "../../src/lrm/local-manager.ts";
import type { NetworkState } from "../../src/model/network/network-state.ts";
import { newNodeMachine } from "./new-node-machine.ts";

const DEFINITION = `cluster: c
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, wit: { addresses: [10.0.0.3], role: witness } }
properties: { fencing-enabled: false }
templates: { address: { agent: vip, params: { nic: eth1 } } }
resources:
  vip: { template: address, params: { ip: 10.9.0.100/24 } }
  other: { agent: "ocf:heartbeat:IPaddr2", params: { ip: 10.0.0.101 } }
  web: { agent: dummy }
`;

const eth0 = { name: "eth0", isUp: true, hasCarrier: true, addresses: ["10.0.0.1/24"] };
const eth1 = { name: "eth1", isUp: true, hasCarrier: false, addresses: [] };

function attributesOf(self: string, ...states: readonly NetworkState[]) {
  const node = newNodeMachine(DEFINITION, self);
  node.step(0, { kind: "tick" });
  for (const state of states) node.step(0, { kind: "network", state });
  return node.attributes();
}

test("a node tells of the interfaces that its addresses need, and of no others", () => {
  expect(attributesOf("node1")).toEqual({});
  expect(attributesOf("node1", { interfaces: [eth0, eth1] })).toEqual({
    "interface-fault-vip": "no-carrier:eth1",
  });
  expect(attributesOf("node1", { interfaces: [{ ...eth0, hasCarrier: false }] })).toEqual({
    "interface-fault-other": "no-carrier:eth0",
    "interface-fault-vip": "missing:eth1",
  });
});

test("a witness runs nothing and tells nothing", () => {
  expect(attributesOf("wit", { interfaces: [eth0, eth1] })).toEqual({});
});

describe("with hundreds of addresses", () => {
  const resources = Array.from(
    { length: 200 },
    (_, i) => `  r${i}: { agent: vip, params: { ip: 10.0.0.${i + 10}/24 } }\n`,
  );
  const text = `${DEFINITION.slice(0, DEFINITION.indexOf("templates"))}resources:\n${resources.join("")}`;

  function started() {
    const node = newNodeMachine(text, "node1");
    node.step(0, { kind: "tick" });
    const network = (now: number, changes: object) =>
      node.step(now, {
        kind: "network",
        state: { interfaces: [{ ...eth0, ...changes }], routes: [] },
      });
    network(0, {});
    return { node, network, faults: () => Object.keys(node.attributes()).length };
  }

  test("a lost link is told at once, as one change of the status", () => {
    const { network, faults } = started();
    const steps = vi.spyOn(LocalManager.prototype, "step");
    onTestFinished(() => steps.mockRestore());
    network(1, { hasCarrier: false });
    expect(faults()).toBe(200);
    expect(steps).toHaveBeenCalledTimes(1);
  });

  test("runs of agents that change nothing cause no look, neither at once nor later", () => {
    const { node } = started();
    const looks = vi.spyOn(AddressWatch.prototype, "look");
    onTestFinished(() => looks.mockRestore());
    const outcome = { rc: 7, reason: "exited", stdout: "", stderr: "", durationMs: 1 } as const;
    for (let now = 1; now < 200; now++) node.step(now, { kind: "agent-done", runId: 0, outcome });
    node.step(300, { kind: "tick" });
    expect(looks).not.toHaveBeenCalled();
    expect(node.nextDeadline()).toBeGreaterThan(300);
  });

  test("other changes that come close together are looked at a moment later", () => {
    const { node, network, faults } = started();
    network(1, { addresses: [] });
    expect(faults()).toBe(0);
    while (faults() === 0) {
      const now = node.nextDeadline()!;
      expect(now).toBeLessThanOrEqual(40);
      node.step(now, { kind: "tick" });
    }
    expect(faults()).toBe(200);
  });
});
