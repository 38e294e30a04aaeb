import { expect, test } from "vitest";
import { DefinitionDraft } from "../../src/cli/edit/definition-draft.ts";
import { removeNode } from "../../src/cli/edit/node-edits.ts";
import { interpret } from "../../src/cli/edit/pcs-edit.ts";
import { renameEntry } from "../../src/cli/edit/rename-command.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { diffWithRenames } from "../../src/config/rename/rename-diff.ts";
import { expandedDefinition } from "../../src/config/write/expanded-definition.ts";

const file = (db: string, rest = "") => `cluster: data
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  db: ${db}
${rest}`;
const SHORT = "{ postgresql: { address: 10.0.0.100/24 } }";
const WITH_READS = "{ postgresql: { address: 10.0.0.100/24, read-address: 10.0.0.101/24 } }";
const REDIS = "{ redis: { address: 10.0.0.100/24 } }";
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
  [WITH_READS, ""],
  [REDIS, ""],
  ["{ redis: { nodes: [node1, node2] } }", ""],
  [
    `{ postgresql: { parameters: { a: on, b: "", c: "it's: #1" }, hba: ['local "a b" all peer'] } }`,
    "",
  ],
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
  ["{ postgresql: { address: 10.0.0.9/24, read-address: 10.0.0.9/24 } }", "already used"],
  ["{ redis: { durability: async } }", 'no setting "durability"'],
  ["{ redis: { nodes: [node1, node9] } }", "node9"],
  ["{ redis: {}, address: 10.0.0.100/24 }", "redis: { address: … }"],
  ["{ redis: {}, postgresql: {} }", 'no setting "redis"'],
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

test("Redis expands like PostgreSQL, with its own timeouts", () => {
  const long = expandedDefinition(file("{ redis: { address: 10.0.0.100/24, client-bin: cli } }"))!;
  expect(long).toContain("db-server: { agent: ocf:paceline:redis, params: { client_bin: cli }, ");
  expect(long).toContain("demote: { timeout: 30s }");
  const addressPart = (text: string) => text.slice(text.indexOf("  db-ip:"));
  expect(addressPart(long)).toBe(addressPart(expandedDefinition(file(SHORT))!));
});

test("the read address follows the agent's attribute", () => {
  const long = expandedDefinition(
    file("{ postgresql: { read-address: 10.0.0.9/24, nic: eth1 } }"),
  )!;
  expect(long).toContain("params: { read_address: 10.0.0.9/24 }");
  expect(long.slice(long.indexOf("  db-read-ip:"))).toMatchInlineSnapshot(`
    "  db-read-ip: { agent: vip, params: { ip: 10.0.0.9/24, nic: eth1 } }
    constraints:
      location:
        - { resource: db-read-ip, rule: not_defined paceline-readable-db-server, score: -INFINITY }
        - { resource: db-read-ip, rule: paceline-readable-db-server eq replica, score: 500000 }
    "
  `);
  expect(long).not.toContain("db-ip");
});

function edited(text: string, edit: (draft: DefinitionDraft) => void): string {
  const draft = new DefinitionDraft(text);
  edit(draft);
  return draft.save();
}

test.each([
  [WITH_READS, "db-read-ip"],
  [REDIS, "db-ip"],
])("renaming and deleting %s includes its parts", (db, part) => {
  const web = "  web: { agent: dummy }\n";
  const text = file(db, `${web}constraints: { order: [ { first: ${part}, then: web } ] }\n`);
  const renamed = edited(text, (draft) => renameEntry(draft, "db", "shop"));
  expect(renamed).toBe(text.replace(/\bdb\b/g, "shop"));
  const [old, next] = [text, renamed].map((each) => loadDefinition(each).definition!);
  expect(diffWithRenames(old, next!).filter((line) => !/ is renamed to /.test(line))).toEqual([]);
  expect(
    edited(text, (draft) => interpret(draft, ["resource", "delete", "db"], {}, expect.fail)),
  ).not.toContain("db");
});

test("`resource update` writes into the short form of Redis", () => {
  const text = edited(file(REDIS), (draft) =>
    interpret(draft, ["resource", "update", "db", "user=cache"], {}, expect.fail),
  );
  expect(text).toContain("redis: { address: 10.0.0.100/24, user: cache }");
});

test.each([
  ["{ redis: { nodes: [node1, node2, node3] } }", "{ redis: { nodes: [node1, node2] } }"],
  [
    "{ postgresql: { never-confirm: [node3], never-promote: node2 node3 } }",
    "{ postgresql: { never-promote: node2 } }",
  ],
  [
    "{ agent: postgresql, params: { never_promote: node2 node3 } }",
    "{ agent: postgresql, params: { never_promote: node2 } }",
  ],
])("a removed node leaves %s", (before, after) => {
  const text = edited(file(before), (draft) => removeNode(draft, "node3"));
  expect(text).toContain(`db: ${after}`);
});
