import { expect, test } from "vitest";
import { DefinitionDraft } from "../../src/cli/edit/definition-draft.ts";
import { renameEntry } from "../../src/cli/edit/rename-command.ts";
import { diffWithRenames } from "../../src/config/rename/rename-diff.ts";

const HEAD = `cluster: old
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
`;

function renamed(body: string, from: string, to: string): string {
  const draft = new DefinitionDraft(HEAD + body);
  renameEntry(draft, from, to);
  return draft.save().slice(HEAD.length);
}

/** `@` stands for the name wherever it must change. */
const TEXTS = {
  "a primitive": `resources:
  # old is first
  '@':   { agent: dummy, params: { state: /old } }  # stays
  old-2: { agent: dummy, description: old }
  x: { agent: dummy }
  g:
    group:
      - @   # the first member
      - old-2
tags: { t: [@, x] }
drills: { old: { target: @, schedule: hours=3 } }
constraints:
  location: { resource: @, node: node1, score: 1 }
  colocation: [ { resource: x, with: "@:Started" } ]
  order: [ { first: "@:start", then: x }, { sets: [[@], { members: [x] }] }, { sets: [{ members: @ }, x] } ]
  ticket: [ { ticket: old, resource: @ } ]
`,
  "a cloned group":
    "resources:\r\n  a: { agent: dummy }\r\n  @: { group: [a] }\r\n  c: { clone: @ }\r\n",
  "a database": `resources:
  @: { postgresql: { address: 10.0.0.100/24 } }
  x: { agent: dummy }
constraints:
  location: [ { resource: x, rule: "master-@-server lt 1 or site eq old", score: -5 } ]
  order: [ { first: @-ip, then: x }, { first: "@:promote", then: "x:start" } ]
`,
  "the database of a pool's gate": `templates:
  gates: { agent: pgbouncer-gate, params: { database: @ } }
resources:
  @: { postgresql: { address: 10.0.0.100/24 } }
  gate: { agent: pgbouncer-gate, params: { database: @, user: old } }
  gate-2: { template: gates, params: [{ values: { database: "@" } }] }
  x: { agent: "ocf:heartbeat:other", params: { database: old } }
`,
  "a service": `services:
  @: { listen: "10.0.0.100:80", servers: { old: "10.0.0.7:80" } }
constraints:
  location: [ { resource: @-ip, rule: service-@ lt 1, score: -5 } ]
`,
};

test.each(Object.entries(TEXTS))("renames %s, and nothing else", (_, text) => {
  const [before, after] = [text.replaceAll("@", "old"), text.replaceAll("@", "new")];
  expect(renamed(before, "old", "new")).toBe(after);
  const [old, next] = [before, after].map((body) => new DefinitionDraft(HEAD + body).original);
  const lines = diffWithRenames(old, next!);
  expect(lines.join()).toContain(" old is renamed to new");
  expect(lines.filter((line) => !line.includes(" is renamed to "))).toEqual([]);
});

test("an alias of the name keeps its value where it is not a reference", () => {
  const text = "resources:\n  g: { group: [&n old] }\n  old: { agent: dummy, description: *n }\n";
  expect(renamed(text, "old", "new")).toContain("new: { agent: dummy, description: old }");
});

test.each([
  ["db", "x", "x-ip is already in use"],
  ["db", "db", "already in use"],
  ["x-ip", "db-server", "already in use"],
  ["x-ip", "node1", "already in use"],
  ["db", "a: b", "not a valid name"],
  ["db-server", "y", "is generated from another entry"],
  ["constructor", "y", "there is no resource"],
])("refuses to rename %s to %s", (from, to, message) => {
  const text =
    "resources: { db: { postgresql: { address: 10.0.0.9/24 } }, x-ip: { agent: dummy } }\n";
  expect(() => renamed(text, from, to)).toThrow(message);
});
