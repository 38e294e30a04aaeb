import { describe, expect, test } from "vitest";
import { diffDefinitions } from "../../src/config/diff/diff-definitions.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { Definition } from "../../src/model/definition/definition.ts";
import { formatIp, parseIp } from "../../src/model/network/ip-literal.ts";
import { plan } from "../../src/policy/make-plan.ts";

const HEAD =
  "cluster: c\nnodes: { a: 10.0.0.1, b: 10.0.0.2, w: { addresses: [10.0.0.3], role: witness } }\n";

function load(text: string): Definition {
  const { definition, diagnostics } = loadDefinition(HEAD + text);
  expect(diagnostics).toEqual([]);
  return definition!;
}

describe("the address of a service", () => {
  const listen = (address: string) =>
    `services: { web: { listen: '${address}', servers: [10.0.0.11] } }\n`;

  test("is made a resource where nothing has it", () => {
    const { services, policy } = load(listen("10.0.0.100:80"));
    expect(services?.[0]).toMatchObject({ resource: "web-ip", address: "10.0.0.100", port: 80 });
    expect(policy.resources).toMatchObject([
      {
        id: "web-ip",
        agent: { type: "vip" },
        params: [{ values: new Map([["ip", "10.0.0.100"]]) }],
      },
    ]);
  });

  test("that was made for it stays where it is, unless the defaults say how much that counts", () => {
    const metaWith = (defaults: string) => {
      const { policy } = load(
        `defaults: { resource: { ${defaults} } }\n${listen("10.0.0.100:80")}`,
      );
      return policy.resources[0]?.meta.map(({ values }) => [...values]);
    };
    expect(metaWith("migration-threshold: 3")).toEqual([[["resource-stickiness", "1"]]]);
    expect(metaWith("resource-stickiness: 100")).toEqual([]);
    expect(metaWith("failback: never")).toEqual([]);
  });

  test("is found in a group, and with a prefix; the group moves with the servers that a node reaches", () => {
    const { services, policy } = load(
      `resources: { ip: { agent: vip, params: { ip: 10.0.0.100/24 } }, app: { agent: dummy }, all: { group: [ip, app] } }\n${listen("10.0.0.100:80")}`,
    );
    expect(services?.[0]?.resource).toBe("ip");
    expect(policy.constraints).toMatchObject([
      { resource: "all", setting: "service", isBonus: true },
    ]);
  });

  test("can be named in constraints though the file does not have the resource", () => {
    const text = `constraints: { location: [{ resource: web-ip, node: a, score: 5 }] }\n`;
    expect(load(listen("10.0.0.100:80") + text).policy.constraints).toHaveLength(2);
  });

  test.each([
    ["0:0:0:0:0:0:0:1", "::1"],
    ["fd00:0:0:1:0:0:0:5", "fd00:0:0:1::5"],
    ["FD00:0:0:0:1:0:0:0", "fd00::1:0:0:0"],
    ["fd00:1:0:2:3:4:5:6", "fd00:1:0:2:3:4:5:6"],
    ["::", "::"],
    ["10.0.0.1", "10.0.0.1"],
  ])("%s is written %s", (written, shortest) => {
    expect(formatIp(parseIp(written)!)).toBe(shortest);
  });
});

test("a change of one server is told of that one", () => {
  const of = (servers: string) =>
    load(`services: { web: { listen: 10.0.0.100:80, servers: { ${servers} }, check: none } }\n`);
  const before = of("web1: 10.0.0.11, web2: 10.0.0.12");
  const after = of("web1: { address: 10.0.0.11, weight: 3 }, web3: 10.0.0.13");
  expect(diffDefinitions(before, after)).toMatchInlineSnapshot(`
    [
      "service web: servers: web1: weight changes from 1 to 3",
      "service web: servers: web2 is removed (was { address: 10.0.0.12, port: 80, weight: 1 })",
      "service web: servers: web3 is set to { address: 10.0.0.13, port: 80, weight: 1 }",
    ]
  `);
});

test.each([
  ["mode: DR", "did you mean direct?"],
  ["scheduler: wrr", "did you mean round-robin?"],
  ["scheduler: leastconn", "did you mean least-connections?"],
  ["check: /health", "check: { http: /health }"],
  ["check: { url: /health }", "check: { http: /health }"],
])("who writes %s learns what it is here", (setting, hint) => {
  const text = `services: { web: { listen: 10.0.0.100:80, servers: [10.0.0.11], ${setting} } }\n`;
  const { diagnostics } = loadDefinition(HEAD + text);
  expect(diagnostics).toMatchObject([{ severity: "error", hint: expect.stringContaining(hint) }]);
});

/** Where an address goes if both nodes reach all servers, but for those that one does not. */
function holderOf(services: readonly string[], unreached: Readonly<Record<string, string>> = {}) {
  const listed = services.map(
    (port) => `s${port}: { listen: 10.0.0.100:${port}, servers: [10.0.0.11] }`,
  );
  const vip = "vip: { agent: vip, params: { ip: 10.0.0.100/24 }, prefer: [b, a] }";
  const { policy } = load(`resources: { ${vip} }\nservices: { ${listed.join(", ")} }\n`);
  const nodes = ["a", "b"].map((name) => {
    const reached = services.map((port) => [
      `service-s${port}`,
      unreached[port] === name ? "0" : "1",
    ]);
    const joined = {
      member: true,
      daemonOnline: true,
      join: "member",
      expected: "member",
    } as const;
    return { name, ...joined, attributes: new Map(reached as [string, string][]), history: [] };
  });
  const { placements } = plan(policy, { quorate: true, nodes, tickets: [] }, 1_800_000_000_000);
  return placements.find(({ resource }) => resource === "vip")?.next.nodes;
}

test("several services on one address leave a choice to prefer, and none to a node without servers", () => {
  for (const services of [["80"], ["80", "443"], ["80", "443", "8080", "8443", "25", "53"]]) {
    expect(holderOf(services)).toEqual(["b"]);
    expect(holderOf(services, { "80": "b" })).toEqual(["a"]);
  }
});

test("a protocol that contradicts the address draws a warning", () => {
  const { diagnostics } = loadDefinition(`cluster: edge
nodes: { node1: 10.0.0.1 }
services:
  dns: { listen: 10.0.0.100:53/udp, protocol: tcp, servers: [10.0.1.1] }
`);
  expect(diagnostics.map(({ message }) => message)).toContain(
    "service dns uses tcp, although its address ends with /udp",
  );
});
