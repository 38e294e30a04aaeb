import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { localTurn } from "../../src/controller/settings/fencing-priority.ts";

const definition = loadDefinition(`cluster: pair
nodes: { a: 10.0.0.1, b: 10.0.0.2 }
resources: { db: { agent: dummy } }
`).definition!;

const SERVING = [{ resource: "db", role: "Started" }];

test.each([
  ["a", "b"],
  ["b", "a"],
])("if %s may not go first, it never shares a turn with %s", (self, peer) => {
  const peers = [SERVING, []].map((active) => localTurn(definition, active, peer, [self]).position);
  for (const active of [SERVING, []])
    expect(peers).not.toContain(localTurn(definition, active, self, [peer], false).position);
});
