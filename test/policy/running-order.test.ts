import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { schedule } from "../../src/policy/make-plan.ts";
import { afterRunning } from "../../src/policy/ordering/running-order.ts";

const { policy } = loadDefinition(`cluster: c
nodes: { n1: 10.0.0.1, n2: 10.0.0.2 }
properties: { fencing-enabled: false }
resources:
${["lock", "fs", "ip", "db", "app", "rival", "job1", "job2"].map((id) => `  ${id}: { agent: dummy }`).join("\n")}
  locks: { clone: lock, meta: { interleave: true } }
  mounts: { clone: fs, meta: { interleave: true } }
  stack: { group: [ip, db, app] }
constraints:
  colocation: [ { resource: rival, with: stack, score: -INFINITY } ]
  order:
    - { first: locks, then: mounts }
    - { first: job1, then: job2, kind: Serialize }
`).definition!;

test.each([
  ["reload-agent db", "start app n1", true],
  ["reload-agent db", "stop ip n1", true],
  ["stop app", "stop ip n1", true],
  ["stop app", "stop ip n2", false],
  ["start lock", "start fs:0 n1", true],
  ["start lock", "start fs:1 n2", false],
  ["start lock", "stop lock:1 n2", false],
  ["stop ip", "start rival n1", true],
  ["stop ip", "start rival n2", false],
  ["start job2", "start job1 n2", true],
  ["stop rival", "do_shutdown - n1", true],
  ["stop rival", "do_shutdown - n2", false],
])("while %s runs on n1, %s waits: %s", (first, next, waits) => {
  const parse = (text: string) => {
    const [operation = "", resource = "", node = "n1"] = text.split(" ");
    return { operation, resource, node };
  };
  const { workingSet } = schedule(policy, { quorate: true, nodes: [], tickets: [] }, 0);
  const rest = { id: 0, intervalMs: 0, after: [], priority: 0, timeoutMs: 0, expectedRc: 0 };
  const running = { ...parse(first), key: "k", isInherited: true };
  const [action] = afterRunning(
    workingSet,
    [{ ...parse(next), ...rest, kind: "resource" }],
    [running],
  );
  expect(action?.awaits).toEqual(waits ? ["k"] : undefined);
});
