import { expect, test } from "vitest";
import { GTID_ENGINE } from "../../src/drivers/mysql/gtids/gtid-position.ts";
import { runAction } from "../../src/replication/database-actions.ts";
import { DatabaseInstance } from "../../src/replication/database-instance.ts";

/** One monitor sees a standby, and the next finds it gone. Returns the failure that the second reports. */
function monitorTwice(job: object | undefined) {
  const marks = new Set<string>();
  const monitor = (server: object) => {
    const db = new DatabaseInstance(GTID_ENGINE, {
      ...{ resource: "db", self: "node1", nodes: [], dataDirectory: "/data" },
      ...{ durability: "sync", withoutReplica: "wait" },
    });
    const steps: Record<string, (...args: never[]) => unknown> = {
      observe: () => server,
      runningJob: () => job,
      remember: (mark) => marks.add(mark),
      recall: (mark) => (marks.has(mark) ? "" : undefined),
      logFile: () => "its log",
    };
    const procedure = runAction(db, "monitor");
    let next = procedure.next();
    while (!next.done)
      next = procedure.next(steps[next.value.name]?.(...(next.value.args as never[])));
    return next.value.reason;
  };
  monitor({ state: "standby", position: "1:" });
  return monitor({ state: "down" });
}

test("a monitor fails if the server has exited", () => {
  expect(monitorTwice(undefined)).toBe("the server has exited; see its log");
});

test("a monitor does not fail if a copy that had already begun has stopped the server", () => {
  expect(monitorTwice({ epoch: "e", percent: 0 })).toBeUndefined();
});
