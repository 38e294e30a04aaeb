import { expect, test } from "vitest";
import type { LocalInput } from "../../src/lrm/local-events.ts";
import { LocalManager } from "../../src/lrm/local-manager.ts";
import { EXECUTION } from "../../src/model/agents/exit-code.ts";
import { PlannedNode } from "./planned-node.ts";

test.each([
  ["start", "killed", "monitor", EXECUTION.done],
  ["stop", "timeout", "stop", EXECUTION.timeout],
  ["migrate_to", "killed", "migrate_to", EXECUTION.error],
] as const)(
  "an adopted %s that ends as %s leaves a record of %s",
  (operation, reason, recorded, status) => {
    const before = new PlannedNode();
    before.settle("resources: { db: { agent: dummy } }");
    const environment = { ocfRoot: "/usr/lib/ocf" };
    const manager = new LocalManager({
      node: "node1",
      incarnation: 2,
      wallClock: () => 0,
      environment,
    });
    const step = (input: LocalInput) =>
      manager.step(1, input).flatMap((each) => (each.kind === "run" ? each.command : []));
    const last = () => manager.status().history[0]?.operations.at(-1);
    const running = { pid: 7, operation, timeoutMs: 900, meta: {} };
    const runs = step({
      kind: "remembered",
      resources: [{ ...before.remembered.get("db")!, running }],
    });
    expect(runs).toMatchObject([{ action: operation, adoptedPid: 7, timeoutMs: 900 }]);
    expect(last()).toMatchObject({ operation, status: EXECUTION.pending });
    const outcome = { rc: undefined, reason, stdout: "", stderr: "", durationMs: 1 };
    for (const { runId } of step({ kind: "agent-done", runId: runs[0]!.runId, outcome })) {
      step({ kind: "agent-done", runId, outcome: { ...outcome, rc: 0, reason: "exited" } });
    }
    expect(last()).toMatchObject({ operation: recorded, status });
  },
);
