import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { lacks } from "../support/prerequisites.ts";
import { Sandbox } from "./sandbox.ts";

const PATIENCE = { timeout: 20_000 };
const OK = /^HTTP\/1.1 200 OK\r\n.*\r\n\r\nok\n$/s;

describe.skipIf(lacks("perl"))("a probe port", () => {
  let box: Sandbox;
  let port: number;
  const run = (action: string, more = {}) =>
    box.action("probe-port", action, { port: String(port), ...more });
  const pidfile = () => join(box.dir, "paceline-probe-port-test.pid");
  const pid = () => Number(readFileSync(pidfile(), "utf8"));
  const ask = (request = "GET / HTTP/1.0\r\n\r\n") => {
    const socket = connect(port, "127.0.0.1");
    socket.write(request);
    return text(socket).catch(({ code }: NodeJS.ErrnoException) => code);
  };

  beforeEach(async () => {
    box = new Sandbox();
    const server = createServer().listen(0);
    port = (server.address() as AddressInfo).port;
    await once(server.close(), "close");
    expect(run("start")).toMatchObject({ rc: 0, stderr: "" });
  });
  afterEach(() => {
    run("stop");
    box.close();
  });

  test("answers any request between start and stop, without root", async () => {
    expect([run("start").rc, run("monitor").rc]).toEqual([0, 0]);
    expect(readFileSync(`/proc/${pid()}/status`, "utf8")).not.toMatch(/^[UG]id:.*\b0\b/m);
    expect(await ask("OPTIONS / HTTP/1.0\r\n\r\n")).toMatch(OK);
    expect(await ask("GET /metrics HTTP/1.1\nHost: pool\n\n")).toMatch(OK);
    expect(await ask(`POST / HTTP/1.1\r\n\r\n${"x".repeat(100_000)}`)).toMatch(OK);
    expect(await ask("HEAD / HTTP/1.1\r\n\r\n")).toMatch(/ 200 .*\r\n\r\n$/s);
    expect([run("stop").rc, run("stop").rc, run("monitor").rc]).toEqual([0, 0, 7]);
    expect(await ask()).toBe("ECONNREFUSED");
    expect(run("start").rc).toBe(0);
  });

  test("answers beside idle and reset connections, and closes the oldest", async () => {
    let closed = 0;
    for (let i = 0; i < 700; i++) {
      const socket = connect(port, "127.0.0.1").on("end", () => closed++);
      onTestFinished(() => void socket.destroy());
      await once(socket.on("error", () => undefined).resume(), "connect");
      if (i % 10 === 0) socket.resetAndDestroy();
    }
    expect(await ask()).toMatch(OK);
    await expect.poll(() => closed, PATIENCE).toBeGreaterThan(100);
  });

  test.each([
    ["SIGKILL", 7],
    ["SIGSTOP", 1],
  ])("after %s, the monitor returns %i and a restart works", async (signal, rc) => {
    process.kill(pid(), signal);
    await expect.poll(() => run("monitor").rc, PATIENCE).toBe(rc);
    expect([run("stop").rc, run("start").rc]).toEqual([0, 0]);
    expect(await ask()).toMatch(OK);
  });

  test("closes when its pid file is deleted", async () => {
    rmSync(pidfile());
    await expect.poll(() => ask(), PATIENCE).toBe("ECONNREFUSED");
  });

  test("neither claims nor stops another listener on its port", async () => {
    const other = { OCF_RESOURCE_INSTANCE: "other" };
    expect(run("start", other)).toMatchObject({
      rc: 1,
      stderr: expect.stringContaining(`cannot listen on port ${port}`),
    });
    expect([run("monitor", other).rc, run("stop", other).rc]).toEqual([7, 0]);
    expect(await ask()).toMatch(OK);
  });

  test("refuses an invalid port, but stops with one", () => {
    for (const port of ["", "0", "65536", "http"]) expect(run("validate-all", { port }).rc).toBe(6);
    expect([run("stop", { port: "" }).rc, run("monitor").rc]).toEqual([0, 7]);
  });
});

test.each([
  ["", "b has no port"],
  ["port: 70000", "must be a port number"],
  ["port: 61000", "a and b both use port 61000"],
])("the loader reports a second probe port with { %s }", (params, message) => {
  const { diagnostics } = loadDefinition(`cluster: c
nodes: { n: 10.0.0.1 }
resources:
  a: { agent: probe-port, params: { port: 61000 } }
  b: { agent: probe-port, params: { ${params} } }
`);
  expect(diagnostics.map((each) => each.message)).toContainEqual(expect.stringContaining(message));
});
