import { expect, test } from "vitest";
import { checkFailovers } from "../../src/cli/config/failover-checks.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import type { WallTime } from "../../src/core/units.ts";

const NOW = Date.parse("2027-01-15T08:00Z") as WallTime;

function warningsFor(vip: string, more = ""): string[] {
  const text = `cluster: edge
nodes: { node1: 10.0.0.1, node2: 10.0.0.2 }
properties: { no-quorum-policy: ignore }
checks:
  haproxy: { command: killall -0 haproxy }
resources:
  vip: { agent: vip, params: { ip: 10.0.0.100/24 }, ${vip} }
${more}`;
  const { definition, diagnostics } = loadDefinition(text, { file: "cluster.yaml" });
  expect(definition).toBeDefined();
  expect(diagnostics).toEqual([]);
  const checked = checkFailovers({ file: "cluster.yaml", text, definition, diagnostics }, NOW);
  return checked.diagnostics.map(({ at, message }) => `${at?.line}: ${message}`);
}

const stays = (here: number, there: number) =>
  `5: check haproxy can never cause a failover: where it fails, vip still has a score of ${here} on node1, and ${there} on node2`;

const rule = (words: string, score: number) => `constraints:
  location:
    - { resource: vip, node: node1, score: 101 }
    - { resource: vip, node: node2, score: 100 }
    - { resource: vip, rule: "${words}", score: ${score} }
`;

test.each([
  ["it is required", "prefer: [node1, node2], requires: haproxy", "", []],
  ["it is required, whatever failback says", "requires: haproxy, failback: never", "", []],
  [
    "its weight counts more than prefer",
    "prefer: [node1, node2], requires: { haproxy: 11 }",
    "",
    [],
  ],
  ["prefer outweighs it", "prefer: [node1, node2], requires: { haproxy: 5 }", "", [stays(20, 15)]],
  [
    "failback outweighs it",
    "prefer: [node1, node2], requires: { haproxy: 50 }, failback: never",
    "",
    [stays(10_020, 60)],
  ],
  [
    "it waits as failback says",
    "prefer: [node1, node2], requires: { haproxy: 50 }, failback: after 5min",
    "",
    [],
  ],
  ["a rule gives it enough", "description: x", rule("haproxy gte 1", 2), []],
  ["a rule gives it too little", "description: x", rule("haproxy lt 1", -1), [stays(100, 100)]],
])("says whether a check can cause a failover: %s", (_name, vip, more, expected) => {
  expect(warningsFor(vip, more)).toEqual(expected);
});
