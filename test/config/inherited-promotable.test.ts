import { expect, test } from "vitest";
import { checkOverride } from "../../src/cib/override-check.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { localTurn } from "../../src/controller/settings/fencing-priority.ts";
import type { WallTime } from "../../src/core/units.ts";
import { JOINED } from "../../src/model/cluster/cluster-status.ts";
import { plan } from "../../src/policy/make-plan.ts";
import { quickness } from "../../src/policy/quick-resources.ts";
import { override } from "../cib/override-fixture.ts";

const NAMES = ["a", "b", "c"];
const HEAD = `cluster: c
nodes:
  a: { addresses: [10.0.0.1], attributes: { master-db: 5 } }
  b: 10.0.0.2
  c: 10.0.0.3
resources:
  ip: { agent: vip, params: { ip: 10.0.0.9/24 } }
  db: { agent: stateful }
`;
const DEFAULTS = "defaults: { resource: { promotable: true } }\n";
const BY_DEFAULT = `  set: { clone: db }\n${DEFAULTS}`;
const AT_NIGHT =
  '  set: { clone: db, meta: [{ rule: "date spec hours=0-5", values: { promotable: true } }] }\n';
const FOLLOWING =
  'constraints: { colocation: [{ resource: ip, with: "set:Promoted", score: INFINITY }] }';

const definitionOf = (more: string) => loadDefinition(HEAD + more).definition!;
const codesOf = (more: string) => loadDefinition(HEAD + more).diagnostics.map(({ code }) => code);

/** The promotions and recurring monitors of `db` that the first plan has. */
function planned(more: string, hour: number): string[] {
  const nodes = NAMES.map((name) => ({ name, ...JOINED, attributes: new Map(), history: [] }));
  const status = { quorate: true, nodes, tickets: [] };
  const { actions } = plan(definitionOf(more).policy, status, (hour * 3_600_000) as WallTime);
  return actions
    .filter(({ resource }) => resource?.startsWith("db"))
    .filter(({ operation, intervalMs }) => operation === "promote" || intervalMs > 0)
    .map(({ operation, node }) => `${operation} ${node}`)
    .sort();
}

test.each([
  ["its own option", "  set: { clone: db, meta: { promotable: true } }", 3, true],
  ["the defaults", BY_DEFAULT, 3, true],
  ["the defaults, in a group", `  g: { group: [db] }\n  set: { clone: g }\n${DEFAULTS}`, 3, true],
  [
    "the defaults, overridden",
    `  set: { clone: db, meta: { promotable: no } }\n${DEFAULTS}`,
    3,
    false,
  ],
  ["a rule that holds", AT_NIGHT, 3, true],
  ["a rule that does not hold", AT_NIGHT, 12, false],
])("every instance is monitored if a clone is promotable by %s", (_, more, hour, isPromoted) => {
  const monitors = NAMES.map((name) => `monitor ${name}`);
  expect(planned(more, hour)).toEqual([...monitors, ...(isPromoted ? ["promote a"] : [])]);
});

test.each([BY_DEFAULT, AT_NIGHT])(
  "constraints and overrides may name the primary of %j",
  (more) => {
    expect(codesOf(more + FOLLOWING)).not.toContain("DANGLING_REFERENCE");
    const move = override("migrate", "set", { node: "b", role: "Promoted" });
    expect(checkOverride(definitionOf(more), move, 0)).toBeUndefined();
  },
);

test.each([BY_DEFAULT, AT_NIGHT])("the primary of %j must not run twice", (more) => {
  expect(codesOf(more)).toContain("FENCING_NOT_CHOSEN");
  expect([...quickness(definitionOf(more + FOLLOWING)).quick]).toEqual([]);
});

test("a primary by default counts in an even split", () => {
  const active = [{ resource: "db:0", role: "Promoted" }];
  expect(localTurn(definitionOf(BY_DEFAULT), active, "a", ["b"])).toEqual({
    position: 0,
    isTie: true,
  });
});

test("prefer on a clone that is promotable by default loads with a warning", () => {
  const { definition, diagnostics } = loadDefinition(
    `${HEAD}  set: { clone: db, prefer: [a] }\n${DEFAULTS}`,
  );
  expect(definition).toBeDefined();
  expect(diagnostics).toContainEqual(
    expect.objectContaining({ code: "RESOURCE_KIND", severity: "warning" }),
  );
});
