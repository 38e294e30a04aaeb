import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { type LoadResult, loadDefinition } from "../../src/config/load-definition.ts";
import { ENTRY_SECTIONS } from "../../src/tools/reference/entry-keys.ts";
import { literalOf, REQUIRED } from "../../src/tools/reference/key-default.ts";
import { type Entry, SPECIMENS, type Specimen } from "./key-specimens.ts";

const CLUSTER = {
  cluster: "c",
  nodes: { node1: "10.0.0.1", node2: "10.0.0.2", node3: "10.0.0.3" },
  properties: { "fencing-enabled": false },
};

/** A value other than the default, for the keys whose values `otherThan` cannot vary. */
const OTHER_VALUES: Readonly<Record<string, string>> = {
  action: "stop",
  "below-quorum": "withdraw",
  check: "ping",
  discovery: "never",
  "first-action": "stop",
  interface: "lan",
  kind: "Optional",
  "loss-policy": "freeze",
  mode: "nat",
  ordering: "listed",
  protocol: "udp",
  scheduler: "round-robin",
  score: "7",
  select: "incidents",
  type: "MX",
};

function otherThan(value: string): string {
  if (value === "true" || value === "false") return String(value === "false");
  return /^\d/.test(value) ? value.replace(/\d+/, (n) => String(Number(n) + 1)) : `${value}x`;
}

function load({ around }: Specimen, entry: Entry): LoadResult {
  return loadDefinition(stringify({ ...CLUSTER, ...around(entry) }));
}

async function effectOf(specimen: Specimen, key: string, value?: string): Promise<unknown> {
  const written = value?.includes(", ") ? value.split(", ") : value;
  const { definition, diagnostics } = load(specimen, { ...specimen.entry, [key]: written });
  expect(diagnostics.filter(({ severity }) => severity === "error")).toEqual([]);
  if (specimen.effect !== undefined) return await specimen.effect(definition!);
  return { ...definition, text: "", advice: [] };
}

describe.each(
  ENTRY_SECTIONS.flatMap(({ tables }) => tables).map((table) => [table.places[0], table] as const),
)("the page settings, on %s", (_, { places, keys }) => {
  const specimens = SPECIMENS.filter(({ place }) => places.includes(place));
  const defaults = Object.entries(keys).map(([key, [fallback]]) => ({ key, fallback }));

  test("marks as required the keys without which the loader refuses an entry", () => {
    const required = defaults.filter(({ fallback }) => fallback === REQUIRED).map(({ key }) => key);
    expect(specimens, "add a specimen to key-specimens.ts").not.toEqual([]);
    for (const specimen of specimens) {
      const { entry, alternatives = [] } = specimen;
      expect(load(specimen, entry).definition).toBeDefined();
      const needed = Object.keys(entry).filter(
        (key) => load(specimen, { ...entry, [key]: undefined }).definition === undefined,
      );
      expect([...required, ...alternatives].sort()).toEqual(needed.sort());
    }
  });

  for (const { key, fallback } of defaults) {
    const value = literalOf(fallback);
    if (value === undefined) continue;

    test(`${key}: ${value} has the same effect as omitting the key`, async () => {
      const specimen = specimens.find((each) => each.keys?.includes(key) ?? true);
      expect(specimen, "add the key to a specimen in key-specimens.ts").toBeDefined();
      const omitted = await effectOf(specimen!, key);
      expect(await effectOf(specimen!, key, value)).toEqual(omitted);
      const other = await effectOf(specimen!, key, OTHER_VALUES[key] ?? otherThan(value));
      expect(other, "the specimen's effect must depend on the key").not.toEqual(omitted);
    });
  }
});
