import { expect, test } from "vitest";
import { awaitOrphan, withUnfinishedRuns } from "../../src/io/agents/agent-orphans.ts";
import { ActiveResources } from "../../src/lrm/active-resources.ts";
import { LocalManager } from "../../src/lrm/local-manager.ts";
import { EXECUTION } from "../../src/model/agents/exit-code.ts";
import { PlannedNode } from "../lrm/planned-node.ts";

test("a migration that ends between two daemons is recorded as failed, with its target", async () => {
  const environment = { ocfRoot: "/usr/lib/ocf", node: "node1" };
  const node = new PlannedNode();
  node.settle("resources: { vm: { agent: dummy } }");
  const started = node.remembered.get("vm")!;
  const before = new ActiveResources();
  before.recall([started]);
  const meta = { CRM_meta_migrate_source: "node1", CRM_meta_migrate_target: "node2" };
  before.began({ ...started.request, operation: "migrate_to", meta });
  const stored = before
    .takeChanges(environment)
    .flatMap((each) => (each.kind === "remember" ? each.started! : []));

  const manager = new LocalManager({
    node: "node1",
    incarnation: 2,
    wallClock: () => 0,
    environment,
  });
  const resources = withUnfinishedRuns("/nonexistent", stored);
  const { command } = manager
    .step(1, { kind: "remembered", resources })
    .find((each) => each.kind === "run")!;
  const outcome = await awaitOrphan(command.adoptedPid!, command);
  manager.step(2, { kind: "agent-done", runId: command.runId, outcome });
  expect(manager.status().history[0]?.operations.at(-1)).toMatchObject({
    operation: "migrate_to",
    status: EXECUTION.error,
    migrateTarget: "node2",
  });
});
