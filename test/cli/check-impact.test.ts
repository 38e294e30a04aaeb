import { expect, test } from "vitest";
import { EditImpact } from "../../src/cli/config/edit-impact.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { ResourceCheck } from "../../src/model/agents/resource-check.ts";
import { report, resource } from "./report-fixture.ts";

const TEXT = `cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: { addresses: [10.0.0.3], role: witness } }
checks:
  needed: { command: a }
  ruled: { command: b, attribute: uplink }
  liked: { command: c }
  spare: { command: typo }
  writable: { command: d }
resources:
  ip: { agent: dummy }
  web: { agent: dummy }
  site: { group: [ip, web], requires: needed }
  job: { agent: dummy, requires: { liked: 20 } }
  db: { agent: stateful }
  dbs: { clone: db, meta: { promotable: true } }
constraints:
  location:
    - { resource: job, rule: "uplink lt 1", score: -INFINITY }
    - { resource: dbs, role: Promoted, rule: "writable lt 1", score: -INFINITY }
    - { resource: dbs, role: Promoted, node: node1, score: 100 }
services:
  front:
    listen: 10.0.0.100:80
    servers: { s1: 10.0.0.11:80, s2: 10.0.0.12:80 }
    check: { command: e }
`;

function impactOf(from: string, to: string): EditImpact {
  const [before, after] = [TEXT, TEXT.replace(from, to)].map((text) => loadDefinition(text));
  expect(after?.diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  const running = ["ip", "web", "job", "db", "front-ip"];
  const resources = running.map((id) => resource(id, { nodes: ["node1"] }));
  const nodes = report().nodes.map((node) => ({ ...node, attributes: { "master-db": "100" } }));
  return new EditImpact(before!.definition!, after!.definition!, report({ resources, nodes }));
}

/** The resources that are lost if these nodes cannot execute the commands that contain `typo`. */
function lostBy(impact: EditImpact, nodes: readonly string[]): readonly string[] {
  const problem = { code: "CHECK_NOT_EXECUTABLE", message: "", hint: "" } as const;
  const results = impact.requests().flatMap(({ node, checks }) =>
    checks.map(({ kind, name, probe }): ResourceCheck => {
      const isBroken = nodes.includes(node) && JSON.stringify(probe).includes("typo");
      return {
        resource: name,
        kind,
        node,
        validation: "not-run",
        problems: isBroken ? [problem] : [],
      };
    }),
  );
  return impact.certainOutage(results)?.lost ?? [];
}

test("only changed checks are tried, and not on a witness", () => {
  const requests = impactOf("command: a", "command: z").requests();
  const lines = requests.map(({ node, checks }) => `${node} ${checks.map(({ name }) => name)}`);
  expect(lines).toEqual(["node1 needed", "node2 needed"]);
});

const OWN_CHECK = "s2: { address: 10.0.0.12:80, check: { command: typo } } }";

test.each([
  ["a required check", "command: a", "command: typo", ["ip", "web"]],
  ["a check in a location rule", "command: b", "command: typo", ["job"]],
  ["a check in a rule for the promoted role", "command: d", "command: typo", ["db"]],
  ["an existing check that becomes required", "requires: needed", "requires: spare", ["ip", "web"]],
  ["the check of all servers", "command: e", "command: typo", ["front-ip"]],
  ["the check of one server", "s2: 10.0.0.12:80 }", OWN_CHECK, []],
  [
    "the check of a server that the address needs",
    "s2: 10.0.0.12:80 }",
    `${OWN_CHECK}\n    quorum: 2\n    below-quorum: withdraw`,
    ["front-ip"],
  ],
  ["a check that only adds a score", "command: c", "command: typo", []],
  ["an unused check", "command: typo", "command: typo2", []],
])("a typo in %s", (_, from, to, lost) => {
  expect(lostBy(impactOf(from, to), ["node1", "node2"])).toEqual(lost);
  expect(lostBy(impactOf(from, to), ["node1"])).toEqual([]);
});
