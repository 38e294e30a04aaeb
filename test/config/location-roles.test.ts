import { expect, test } from "vitest";
import { loadDefinition } from "../../src/config/load-definition.ts";

function load(rest: string) {
  return loadDefinition(`cluster: shop
nodes: { node1: 10.0.0.1, node2: 10.0.0.2, node3: 10.0.0.3 }
properties: { fencing-enabled: false }
resources:
  db: { agent: stateful }
  db-set: { clone: db, meta: { promotable: true } }
${rest}
`);
}

const locate = (constraint: string) => load(`constraints: { location: [${constraint}] }`);
const ignored = (loaded: ReturnType<typeof load>) =>
  loaded.diagnostics.filter(({ code }) => code === "IGNORED_OPTION").map(({ message }) => message);

test("a rule with score-attribute keeps the role of its constraint", () => {
  const rules = "[{ rule: defined speed, score-attribute: speed }]";
  expect(locate(`{ resource: "db-set:Promoted", rules: ${rules} }`)).toMatchObject({
    definition: {
      policy: { constraints: [{ rules: [{ role: "Promoted", scoreAttribute: "speed" }] }] },
    },
  });
});

test("the role of a set draws a warning beside a rule that has none", () => {
  const start =
    "sets: [{ members: [db-set], role: Promoted }], rule: defined slow, score: -INFINITY";
  expect(ignored(locate(`{ ${start} }`))).toEqual([
    expect.stringContaining("applies to all roles"),
  ]);
  expect(ignored(locate(`{ ${start}, role: Promoted }`))).toEqual([]);
});
