import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { expandedDefinition } from "../../src/config/write/expanded-definition.ts";
import { refuseApply } from "../../src/controller/requests/apply-refusals.ts";
import type { RequestPorts } from "../../src/controller/requests/handler-ports.ts";

const file = (db: string, rest = "") => `cluster: data
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  db: ${db}
${rest}`;
const SHORT = "{ postgresql: { address: 10.0.0.100/24 } }";
const findings = (text: string) =>
  loadDefinition(text).diagnostics.filter(({ code }) => code !== "FENCING_DISABLED");

test("the short form expands to a clone, an address and their constraints", () => {
  expect(expandedDefinition(file(SHORT))).toMatchInlineSnapshot(`
    "cluster: data
    nodes:
      node1: 10.0.0.1
      node2: 10.0.0.2
      node3: 10.0.0.3
    properties:
      fencing-enabled: false
    resources:
      db: { clone: db-server, meta: { promotable: true, notify: true, failure-timeout: 60s } }
      db-server: { agent: ocf:paceline:postgresql, operations: { monitor: [ { interval: 1s, role: Promoted, timeout: 60s }, { interval: 2s, role: Unpromoted, timeout: 60s } ], start: { timeout: 60s }, stop: { timeout: 120s }, promote: { timeout: 120s }, demote: { timeout: 120s }, notify: { timeout: 90s } } }
      db-ip: { agent: vip, params: { ip: 10.0.0.100/24 } }
    constraints:
      colocation:
        - { resource: db-ip, with: db:Promoted }
      order:
        - { first: db:promote, then: db-ip:start, symmetrical: false }
        - { first: db:demote, then: db-ip:stop, symmetrical: false, kind: Optional }
    "
  `);
});

test.each([
  [SHORT, ""],
  [SHORT, "constraints:\nalerts:\n"],
  [
    SHORT,
    '  web: { agent: dummy }\nconstraints: { order: { first: "db:promote", then: "web:start" } }',
  ],
  [SHORT, "  other: { postgresql: { address: 10.0.0.101/24, data-directory: /srv/b } }"],
  ["{ postgresql: }", ""],
  ["{ postgresql: { nodes: [node1, node2], without-replica: continue }, description: shop }", ""],
  [
    "{ postgresql: {}, meta: { failure-timeout: 5min }, operations: { stop: { timeout: 9min } } }",
    "",
  ],
])("the printed long form is equivalent: %s %s", (db, rest) => {
  const text = file(db, rest);
  expect(findings(text)).toEqual([]);
  const long = loadDefinition(expandedDefinition(text) ?? "");
  expect(long.definition?.policy).toEqual(loadDefinition(text).definition?.policy);
});

test("`nodes` limits the agent, the number of instances and their placement", () => {
  const long = expandedDefinition(file("{ postgresql: { nodes: [node1, node2] } }"));
  expect(long).toContain("params: { nodes: node1 node2 }");
  expect(long).toContain("clone-max: 2");
  expect(long).toContain('rule: "#uname ne node1 and #uname ne node2", score: -INFINITY');
});

test.each([
  ["{ postgresql: { adress: 10.0.0.100/24 } }", "did you mean address?"],
  ["{ postgresql: { address: 10.0.0.300/24 } }", "10.0.0.300"],
  ["{ postgresql: { address: 10.0.0.1/24 } }", "node1"],
  ["{ postgresql: { durability: never } }", "async"],
  ["{ postgresql: { nodes: [node1, node9] } }", "node9"],
  ["{ postgresql: { nodes: [] } }", "name some of these"],
  ["{ postgresql: { nodes: [node1, node2] } }", "only one replica"],
  ["{ postgresql: {}, durability: async }", "postgresql: { durability: … }"],
  ["{ postgresql: 10.0.0.100/24 }", "postgresql: { address:"],
])("%s is reported on its line", (db, words) => {
  const [first] = findings(file(db));
  expect(`${first?.message} ${first?.hint}`).toContain(words);
  expect(first?.at?.line).toBe(5);
});

test("a generated name must be free", () => {
  const found = findings(file(SHORT, "  db-ip: { agent: dummy }"));
  expect(found).toMatchObject([{ code: "DUPLICATE_ID", at: { line: 6 } }]);
});

test("it is refused while a member runs an earlier release", () => {
  const text = file(SHORT);
  const ports = { cib: () => ({}), nodesWithout: () => ["node3"] } as unknown as RequestPorts;
  const request = { method: "config-apply", text, author: "ann" } as const;
  expect(refuseApply(ports, loadDefinition(text).definition!, request)).toMatchObject({
    code: "UNSUPPORTED",
    message: expect.stringMatching(/^node3 .* postgresql .* earlier release$/),
  });
});
