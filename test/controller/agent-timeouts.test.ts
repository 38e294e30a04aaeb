import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { applyDelta, statusDelta } from "../../src/controller/contracts/status-delta.ts";
import { CollectedStatus } from "../../src/controller/state/collected-status.ts";
import type { LocalInput, LocalOutput } from "../../src/lrm/local-events.ts";
import { LocalManager } from "../../src/lrm/local-manager.ts";
import type { OperationRequest } from "../../src/model/agents/operation.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { agentMeta } from "../../src/transition/requests.ts";

/** As redis, with a quick stop and a check that may take long. */
const META_DATA = `<resource-agent name="redis"><actions>
  <action name="start" timeout="2min"/><action name="stop" timeout="5"/>
  <action name="monitor" depth="0" timeout="60s" interval="45s"/>
  <action name="monitor" depth="20" timeout="600s" interval="1h"/>
</actions></resource-agent>`;

/** A node that has run the agent once, a probe, and been told of its meta-data beside it. */
function probedNode(): LocalManager {
  const environment = { ocfRoot: "/usr/lib/ocf", askAgents: true };
  const manager = new LocalManager({
    ...{ node: "node1", incarnation: 1, wallClock: () => 1_800_000_000_000, environment },
  });
  const request: OperationRequest = {
    ...{ key: "1.1:0", term: 1, resource: "db", operation: "monitor", intervalMs: 0 },
    agent: { class: "ocf", provider: "heartbeat", type: "redis" },
    ...{ timeoutMs: 20_000, startDelayMs: 0, params: {}, meta: {} },
    ...{ expectedRc: 7, digest: "", fatalFailure: false },
  };
  const step = (input: LocalInput): void => manager.step(1, input).forEach(answer);
  const answer = (output: LocalOutput): void => {
    if (output.kind !== "run") return;
    const { runId, action } = output.command;
    const isQuestion = action === "meta-data";
    const said = { stdout: isQuestion ? META_DATA : "", stderr: "", durationMs: 1 };
    const outcome = { ...said, rc: isQuestion ? 0 : 7, reason: "exited" } as const;
    step({ kind: "agent-done", runId, outcome });
  };
  step({ kind: "execute", request });
  return manager;
}

function timeouts(
  resource: string,
  defaults = "",
  agent = "ocf:heartbeat:redis",
): Record<string, number> {
  const text = `cluster: edge\nnodes: { node1: 10.0.0.1 }\n${defaults}
properties: { fencing-enabled: false }\nresources: { db: { agent: "${agent}", ${resource} } }\n`;
  const { definition, diagnostics } = loadDefinition(text);
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const collected = new CollectedStatus();
  collected.setMembers(new Map([["node1", 1]]));
  const whole = probedNode().status();
  const { timeouts: _, ...before } = { ...whole, revision: 0 };
  collected.accept(applyDelta(before, statusDelta(before, whole))!);
  const members = { nodes: ["node1"], quorate: true, coordinator: "node1", tickets: [] };
  const status = collected.toClusterStatus(members);
  const actions = plan(definition!.policy, status, 1_800_000_000_000).actions;
  return Object.fromEntries(
    actions
      .filter(({ kind }) => kind === "resource")
      .map((action) => collected.timed(action))
      .map((action) => {
        expect(agentMeta(action)["CRM_meta_timeout"]).toBe(String(action.timeoutMs));
        return [action.operation, action.timeoutMs];
      }),
  );
}

test("where nothing is said of a timeout, an agent has the time that it asks for", () => {
  expect(timeouts("params: {}")).toEqual({ start: 120_000, monitor: 60_000 });
});

test("what the definition says of a timeout counts, be it less", () => {
  const operations = "operations: { start: { timeout: 30s }, monitor: { interval: 10s } }";
  expect(timeouts(operations)).toEqual({ start: 30_000, monitor: 60_000 });
  const defaults = "defaults: { operation: { timeout: 40s } }";
  expect(timeouts("params: {}", defaults)).toEqual({ start: 40_000, monitor: 40_000 });
});

test.each([
  ["systemd:postgresql", 100_000],
  ["service:postgresql", 100_000],
  ["exec:/usr/bin/thing", 60_000],
  ["lsb:postgresql", 20_000],
])("%s cannot say what it needs: it has %i ms to start", (agent, start) => {
  expect(timeouts("params: {}", "", agent)["start"]).toBe(start);
  const operations = "operations: { start: { timeout: 30s } }";
  expect(timeouts(operations, "", agent)["start"]).toBe(30_000);
});
