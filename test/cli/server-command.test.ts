import { expect, test } from "vitest";
import type { ServerReport, ServiceReport } from "../../src/model/reports/service-report.ts";
import { fakeDaemon } from "./fake-daemon.ts";
import { NOW, report } from "./report-fixture.ts";

const { daemon, run } = fakeDaemon();

function server(name: string, more: Partial<ServerReport> = {}): ServerReport {
  const place = { address: `10.0.0.1${name.slice(-1)}`, port: 80 };
  const share = { weight: 1, fullWeight: 1 };
  return { name, ...place, state: "up", since: NOW - 60_000, ...share, detail: null, ...more };
}

function service(name: string, port: number, servers: readonly ServerReport[]): ServiceReport {
  const how = { protocol: "tcp", mode: "masquerade", scheduler: "round-robin" } as const;
  const working = servers.filter(({ state }) => state === "up").length;
  const where = { address: "10.0.0.100", port, resource: "web-ip", node: "node2", seenBy: "node2" };
  return { name, ...how, ...where, quorum: 1, working, servers };
}

const DOWN = { state: "down", weight: 0, detail: "connection refused" } as const;
const SERVICES = [
  service("http", 80, [server("web1"), server("web2", DOWN)]),
  service("https", 443, [
    server("web1"),
    server("web2"),
    server("web3", { otherwise: [{ node: "node1", state: "down" }] }),
  ]),
];

test("the list has every server; status names those that do not work, and why", async () => {
  daemon.status = report({ services: SERVICES });
  expect((await run("server list")).out).toMatchInlineSnapshot(`
    "http    10.0.0.100:80   on node2  1 of 2 servers
      web1  10.0.0.11:80    up        1 min           weight 1
      web2  10.0.0.12:80    down      1 min           weight 0 of 1  connection refused
    https   10.0.0.100:443  on node2  3 of 3 servers
      web1  10.0.0.11:80    up        1 min           weight 1
      web2  10.0.0.12:80    up        1 min           weight 1
      web3  10.0.0.13:80    up        1 min           weight 1       down as node1 sees it
    "
  `);
  const { out } = await run("status");
  expect(out).toContain("server web2 of http has been down for 1 min: connection refused");
  expect(out).toContain("server web3 of https does not answer node1, but answers node2");
  expect(JSON.parse((await run("server list --json")).out)).toEqual(SERVICES);
});

test("a name means the server in every service; the last one is not taken out unseen", async () => {
  daemon.status = report({ services: SERVICES });
  const { exit, out } = await run([
    "server",
    "drain",
    "web1",
    "--reason",
    "new disk",
    "--expires",
    "2h",
  ]);
  expect(exit).toBe(0);
  const about = { kind: "drain", author: "ann", reason: "new disk", expires: NOW + 7_200_000 };
  expect(daemon.changes).toEqual(
    ["http/web1", "https/web1"].map((target) => ({
      method: "override-set",
      override: { id: `server:${target}`, target, ...about },
    })),
  );
  expect(out).toMatchInlineSnapshot(`
    "server web1 of http is drained until 05:12:45, in 2 h
    server web1 of https is drained until 05:12:45, in 2 h
    http has 0 of 2 servers left, but needs 1
    → to undo it: paceline server enable web1
    "
  `);
  daemon.requests = [];
  await run("server disable https/web1");
  expect(daemon.changes).toMatchObject([{ override: { kind: "disable", target: "https/web1" } }]);
});

test("an address means all servers there, whatever they are called", async () => {
  const named = server("web1", { name: "10.0.0.11:8443", port: 8443 });
  daemon.status = report({ services: [SERVICES[0]!, service("https", 443, [named])] });
  expect((await run("server drain 10.0.0.11")).exit).toBe(0);
  const targets = ["http/web1", "https/10.0.0.11:8443"];
  expect(daemon.changes).toMatchObject(targets.map((target) => ({ override: { target } })));
  const set = { kind: "drain", author: "ann", at: NOW } as const;
  const overrides = targets.map((target) => ({ ...set, id: `server:${target}`, target }));
  daemon.status = { ...daemon.status, overrides };
  daemon.requests = [];
  await run("server enable 10.0.0.11");
  expect(daemon.changes).toMatchObject([
    { method: "override-remove", ids: overrides.map(({ id }) => id) },
  ]);
});

test("enable takes back what was set, and says so where nothing is", async () => {
  const override = {
    id: "server:http/web1",
    kind: "drain",
    target: "http/web1",
    author: "ann",
  } as const;
  daemon.status = report({ services: SERVICES, overrides: [{ ...override, at: NOW }] });
  expect((await run("server enable web1")).out).toBe("server web1 of http is no longer drained\n");
  expect(daemon.changes).toEqual([{ method: "override-remove", ids: ["server:http/web1"] }]);
  expect(await run("server enable web2")).toMatchObject({
    exit: 0,
    out: "web2 is neither drained nor disabled\n",
  });
  expect((await run("server drain wbe1")).err).toContain("did you mean web1?");
  expect((await run("server drain http")).err).toContain("its servers are web1, web2");
});

test("explain says what each server gets, and why", async () => {
  daemon.status = report({ services: SERVICES });
  const nothing = { resource: "web-ip", placements: [], notices: [], changes: [], actions: [] };
  daemon.answers = { explain: { ok: true, result: nothing } };
  const { out } = await run("explain http");
  expect(daemon.changes).toMatchObject([{ method: "explain", resource: "web-ip" }]);
  expect(out).toMatchInlineSnapshot(`
    "http listens on 10.0.0.100:80: node2 forwards it (masquerade, round-robin)
      1 of 2 servers work
      web1 gets 1 of 1 new connections
      web2 gets no new connections: it has been down for 1 min: connection refused
      its address is held by web-ip:

    "
  `);
});

test("a slow start is shown by the defined weights, and a server of last resort explains the others", async () => {
  const starting = server("web2", { weight: 0.3, fullWeight: 3 });
  daemon.status = report({ services: [service("http", 80, [server("web1"), starting])] });
  expect((await run("server list")).out).toContain("weight 0.3 of 3  slow start");
  const nothing = { resource: "web-ip", placements: [], notices: [], changes: [], actions: [] };
  daemon.answers = { explain: { ok: true, result: nothing } };
  expect((await run("explain http")).out).toContain("web2 gets 23 % of the new connections (slow");
  const idle = { ...service("http", 80, [server("web1", { weight: 0 })]), isSorry: true } as const;
  daemon.status = report({ services: [{ ...idle, quorum: 2 }] });
  expect((await run("explain http")).out).toContain("web1 is up, but gets none of them");
});

test("servers that one node does not reach are one problem", async () => {
  const unseen = { otherwise: [{ node: "node1", state: "down" }] } as const;
  const web = ["web1", "web2"].map((name) => server(name, unseen));
  daemon.status = report({ services: [service("http", 80, web), service("https", 443, web)] });
  const { out } = await run("status");
  expect(out.match(/not answer/g)).toHaveLength(1);
  expect(out).toContain("! 4 servers do not answer node1, but answer node2: web1 of http, web2 of");
  expect(out).toContain(
    "→ check the network of node1 before the address of http, https moves there",
  );
});
