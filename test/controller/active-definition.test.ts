import { describe, expect, test } from "vitest";
import { emptyCib } from "../../src/cib/apply-command.ts";
import { loadDefinition } from "../../src/config/load-definition.ts";
import { ActiveDefinition } from "../../src/controller/definition/active-definition.ts";
import type { Cib } from "../../src/model/cluster/cib.ts";

/** A definition of these nodes, as text. */
function textOf(names: readonly string[], cluster = "c"): string {
  const nodes = names.map((name, i) => `${name}: 10.0.0.${i + 1}`).join(", ");
  return `cluster: ${cluster}
nodes: { ${nodes} }
properties: { fencing-enabled: false, no-quorum-policy: stop }
resources: { web: { agent: dummy } }
`;
}

function committed(version: number, names: readonly string[]): Cib {
  return { ...emptyCib(), definition: { version, text: textOf(names), author: "t", at: 0 } };
}

const OLD = ["node1", "node2"];
const NEW = [...OLD, "node3"];

function newActiveDefinition(): ActiveDefinition {
  return new ActiveDefinition("node1", loadDefinition(textOf(OLD)).definition!);
}

const namesOf = (activeDefinition: ActiveDefinition) =>
  activeDefinition.definition.nodes.map(({ name }) => name);

describe("a committed definition that does not name this node", () => {
  test("does not come into force, and that is told once", () => {
    const activeDefinition = newActiveDefinition();
    const cib = committed(2, ["node2", "node3"]);
    expect(activeDefinition.update(cib)).toMatchObject({
      changed: false,
      notes: [{ event: "left-out" }],
    });
    expect(activeDefinition.update(cib)).toEqual({ changed: false, notes: [] });
    expect(namesOf(activeDefinition)).toEqual(OLD);
    expect(activeDefinition.leftOutBy).toBe(2);
    expect(activeDefinition.committed).toBe(false);
  });

  test("is over with one that does", () => {
    const activeDefinition = newActiveDefinition();
    activeDefinition.update(committed(2, ["node2", "node3"]));
    expect(activeDefinition.update(committed(3, NEW))).toEqual({ changed: true, notes: [] });
    expect([
      namesOf(activeDefinition),
      activeDefinition.leftOutBy,
      activeDefinition.committed,
    ]).toEqual([NEW, undefined, true]);
  });
});

describe("a definition that a peer tells of", () => {
  test("holds until a newer one is committed, and an older one does not take it back", () => {
    const activeDefinition = newActiveDefinition();
    activeDefinition.update(committed(2, OLD));
    expect(activeDefinition.hear(4, textOf(NEW))).toBe(true);
    expect(namesOf(activeDefinition)).toEqual(NEW);
    expect(activeDefinition.update(committed(3, OLD)).changed).toBe(false);
    expect([namesOf(activeDefinition), activeDefinition.heardVersion]).toEqual([NEW, 4]);
    expect(activeDefinition.update(committed(5, OLD)).changed).toBe(true);
    expect([namesOf(activeDefinition), activeDefinition.heardVersion]).toEqual([OLD, 0]);
  });

  test.each([
    ["is no definition", "nodes: ["],
    ["is of another cluster", textOf(NEW, "other")],
    ["does not name this node", textOf(["node2", "node3"])],
  ])("that %s changes nothing", (_, text) => {
    const activeDefinition = newActiveDefinition();
    expect(activeDefinition.hear(4, text)).toBe(false);
    expect(namesOf(activeDefinition)).toEqual(OLD);
  });

  test("ends being left out", () => {
    const activeDefinition = newActiveDefinition();
    activeDefinition.update(committed(2, ["node2", "node3"]));
    expect(activeDefinition.hear(3, textOf(NEW))).toBe(true);
    expect(activeDefinition.leftOutBy).toBeUndefined();
  });
});

test("a definition that is only asked about: what was set by hand stays", () => {
  const activeDefinition = newActiveDefinition();
  const override = { id: "o", kind: "unmanage", target: "web", author: "t", at: 0 } as const;
  const cib = { ...committed(1, OLD), overrides: [override] };
  const next = loadDefinition(textOf(NEW)).definition!;
  const [web] = activeDefinition.withDefinition(cib, next, 1).resources;
  expect(
    JSON.stringify(web?.meta, (_, value) => (value instanceof Map ? [...value] : value)),
  ).toContain('["is-managed","false"]');
});

describe("unfencing", () => {
  const wanted = (more: string) => {
    const { definition } = loadDefinition(`${textOf(OLD)}${more}`);
    return new ActiveDefinition("node1", definition!).wantsUnfencing;
  };

  test.each([
    ["a comment speaks of it", "# nothing here needs unfencing\n", false],
    ["a resource requires it", "defaults: { resource: { requires: unfencing } }\n", true],
  ])("%s", (_, more, isWanted) => {
    expect(wanted(more)).toBe(isWanted);
  });
});
