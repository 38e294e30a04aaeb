import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { primitivesIn } from "../../src/model/definition/policy-definition.ts";

function load(settings: string) {
  const { definition, diagnostics } = loadDefinition(`cluster: data
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  db: { mysql: { ${settings} } }
`);
  return { definition, findings: diagnostics.filter(({ code }) => code !== "FENCING_DISABLED") };
}

test("the agent gets server options as they were written", () => {
  const { definition, findings } = load(
    "parameters: { max-connections: 0200, skip_name_resolve: ON, sql_mode: '', a.b: 1.50 }",
  );
  expect(findings).toEqual([]);
  const [server] = definition!.policy.resources.flatMap(primitivesIn);
  expect(Object.fromEntries(server!.params[0]!.values)).toEqual({
    parameters: '{"max-connections":"0200","skip_name_resolve":"ON","sql_mode":"","a.b":"1.50"}',
  });
});

test.each([
  ["sync_binlog: 0", "paceline manages sync_binlog"],
  ["Sync-Relay-Log: 0", "paceline manages Sync-Relay-Log"],
  ["loose-rpl-semi-sync-master-timeout: 1000", "paceline manages loose-rpl"],
  ["skip-log-bin: 1", "paceline manages skip-log-bin"],
  ["loose_skip_networking: 1", "paceline manages loose_skip_networking"],
  ["replicate_ignore_db: shop", "paceline manages replicate_ignore_db"],
  ["super_read_only: OFF", "paceline manages super_read_only"],
  ["max_connections: 1, max-connections: 2", "max-connections is set twice"],
  ["--port: 1", "is not the name of a server option"],
  ["sql_mode: [A, B]", "sql_mode must be one value"],
  ["skip_name_resolve: ", "skip_name_resolve must be one value"],
  ['init_connect: "a\\nb"', "contains a line break"],
])("parameters: { %s } is refused", (text, message) => {
  const { findings } = load(`parameters: { ${text} }`);
  expect(findings).toMatchObject([
    { code: "BAD_PARAM", message: expect.stringContaining(message) },
  ]);
});
