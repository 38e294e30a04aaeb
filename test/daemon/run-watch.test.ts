import { expect, test } from "vitest";
import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import type { Machine } from "../../src/core/machine.ts";
import { RunWatch } from "../../src/daemon/alerts/run-watch.ts";
import { LocalManager } from "../../src/lrm/local-manager.ts";
import { EventCounts } from "../../src/monitoring/event-counts.ts";
import { request } from "../lrm/bench.ts";

const VIP = {
  agent: { class: "ocf", provider: "paceline", type: "vip" },
  params: { ip: "10.0.0.100/24" },
};

/** The metric of operations, after the recurring monitor of an address has answered with these exit codes. */
function countedAfter(codes: readonly number[]): Record<string, number> {
  const environment = { ocfRoot: "/usr/lib/ocf", watchesLinks: (): boolean => true };
  const manager = new LocalManager({ node: "n1", incarnation: 1, environment, wallClock: () => 0 });
  const counts = new EventCounts(0);
  // A node passes on the runs, their ends and the notes of its local manager as they are.
  const node = manager as unknown as Machine<NodeInput, NodeOutput>;
  const watch = new RunWatch(node, ({ command, outcome }) => counts.ended(command, outcome));
  let now = 0;
  const run = (input: object, rc: number): void => {
    const [runId = -1] = watch
      .step(now, input as NodeInput)
      .flatMap((output) => (output.kind === "run" ? output.command.runId : []));
    const outcome = { rc, reason: "exited", stdout: "", stderr: "", durationMs: 5 } as const;
    watch.step(now, { kind: "agent-done", runId, outcome });
  };
  run({ kind: "execute", request: request("start", VIP) }, 0);
  run({ kind: "execute", request: request("monitor/10000", VIP) }, 0);
  for (const rc of codes) {
    now = watch.nextDeadline() ?? now;
    run({ kind: "tick" }, rc);
  }
  const metric = counts.metrics().find(({ name }) => name === "paceline_operations_total");
  return Object.fromEntries(
    (metric?.samples ?? []).map(({ labels, value }) => [Object.values(labels).join(), value]),
  );
}

test("a monitor that misses an address, which is back when it is repeated, has not failed", () => {
  expect(countedAfter([7, 0])).toEqual({ "web,start,ok": 1, "web,monitor,ok": 2 });
});

test("where the address is still missing then, it has failed once", () => {
  expect(countedAfter([7, 7])).toMatchObject({ "web,monitor,ok": 1, "web,monitor,failed": 1 });
});
