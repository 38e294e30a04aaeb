import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { probeWithReasons } from "../../src/io/probes/check-probe.ts";
import { probeServer } from "../../src/io/probes/server-probe.ts";
import { HealthChecks } from "../../src/lrm/health-checks.ts";
import { DEFAULT_STATUS } from "../../src/model/definition/service-definition.ts";

const PACE = { kind: "http", intervalMs: 20_000, timeoutMs: 20_000, rise: 1, fall: 1 } as const;
const NODE_CHECK = { ...PACE, name: "c", attribute: "c", weight: 1 };

test.each([
  ["HTTP/1.1 200 OK\nContent-Type: text/plain\n\nfine\n", undefined],
  ["HTTP/1.1 503 Busy\n\n", "answered 503"],
  ["SSH-2.0\r\n", expect.stringContaining("not valid HTTP")],
  ["", "the connection was reset"],
])("checks of nodes and servers send credentials, and agree on %j", async (answer, reason) => {
  const server = createServer((socket) => {
    socket
      .on("error", () => undefined)
      .once("data", (request) => {
        socket.end(
          request.includes(`Basic ${btoa("ann:p@ss")}`) ? answer : "HTTP/1.1 401 No\r\n\r\n",
        );
      });
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const { address, port } = server.address() as AddressInfo;
  const url = `http://ann:p%40ss@${address}:${port}/`;
  expect(await probeWithReasons({ ...NODE_CHECK, targets: [url] })).toEqual({
    passed: reason ? [] : [url],
    reasons: { [url]: reason },
  });
  const check = { ...PACE, path: "/", tls: false, status: DEFAULT_STATUS, credentials: "ann:p@ss" };
  expect(
    await probeServer({ id: "s/a", runId: 1, check, server: { name: "a", address, port } }),
  ).toEqual({ ok: !reason, detail: reason });
});

test("the report of a failed check has the reason and hides the password", () => {
  const url = "http://ann:hunter2@127.0.0.1/";
  const checks = new HealthChecks();
  checks.step(0, { kind: "configure", checks: [{ ...NODE_CHECK, targets: [url] }] });
  const outputs = JSON.stringify(
    checks.step(1, { kind: "probed", check: "c", passed: [], reasons: { [url]: "answered 503" } }),
  );
  expect(outputs).toContain("127.0.0.1/: answered 503");
  expect(outputs).not.toContain("hunter2");
});
