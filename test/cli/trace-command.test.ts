import { expect, test } from "vitest";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW, node, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();
const features = ["fail", "trace"] as const;
const NODES = [node("node1", { isDc: true, features }), node("node2", { features })];
const traceDirectory = "/var/lib/paceline/trace";

test("a trace says where its files are, for how long, and how to end it", async () => {
  daemon.status = report({ nodes: NODES, traceDirectory });
  const { exit, out } = await run("resource trace web on --operation monitor --expires 2h");
  expect(exit).toBe(0);
  const value = { operation: "monitor", author: "ann", at: NOW, expires: NOW + 7_200_000 };
  expect(daemon.changes).toEqual(
    ["web-ip", "web-server"].map((name) => ({
      ...{ method: "attribute", scope: "cluster", action: "set" },
      ...{ name: `paceline-trace:${name}`, value: JSON.stringify(value) },
    })),
  );
  expect(out).toBe(
    `monitor of web-ip is traced on every node, until 05:12:45, in 2 h; nothing is restarted
monitor of web-server is traced on every node, until 05:12:45, in 2 h; nothing is restarted
each run writes a file on the node where it runs: ${traceDirectory}/web-ip, ${traceDirectory}/web-server
→ to undo it: paceline resource trace web off
`,
  );
});

test("status does not let it be forgotten, and it ends though its resource is gone", async () => {
  const trace = { resource: "old", author: "ann", at: NOW - 60_000, expires: NOW + 3_600_000 };
  daemon.status = report({ nodes: NODES, traceDirectory, traces: [trace] });
  expect((await run("status")).out).toMatch(
    /old is traced +by ann 1 min ago +until .* → paceline resource trace old off/,
  );
  expect((await run("resource trace old off")).exit).toBe(0);
  expect(daemon.changes).toMatchObject([{ action: "delete", name: "paceline-trace:old" }]);
});

test("wrong arguments change nothing, and a trace can always be ended", async () => {
  daemon.status = report({ nodes: NODES, traceDirectory });
  expect((await run("resource trace db")).exit).toBe(2);
  const wrong = await run("resource trace db on --operation montior");
  expect(wrong).toMatchObject({ exit: 2, err: expect.stringContaining("did you mean monitor?") });
  expect(daemon.changes).toEqual([]);
  expect((await run("resource trace db off")).exit).toBe(0);
  expect(daemon.changes).toMatchObject([{ action: "delete", name: "paceline-trace:db" }]);
});
