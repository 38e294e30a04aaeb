import { isReportAttribute } from "../model/agents/agent-report.ts";
import type { Trait } from "./record-row.ts";
import { RECORDS } from "./records.ts";

export type Lifetime = "permanent" | "transient";

const ROWS = { permanent: rowsOf("permanent"), transient: rowsOf("transient") };

/** Whether an attribute has a trait. It may be a record, or any other attribute. */
export function hasTrait(lifetime: Lifetime, name: string, trait: Trait): boolean {
  return rowOf(lifetime, name)?.traits.includes(trait) ?? hasDefaultTrait(lifetime, name, trait);
}

export function hasRow(lifetime: Lifetime, name: string): boolean {
  return rowOf(lifetime, name) !== undefined;
}

function rowOf(
  lifetime: Lifetime,
  name: string,
): { readonly traits: readonly Trait[] } | undefined {
  const { byName, families } = ROWS[lifetime];
  return byName.get(name) ?? families.find(({ prefix }) => name.startsWith(prefix));
}

/**
 * An attribute without a row is an operator's, an agent's, or a record of a later release. Every release treats a
 * name with `#` as the cluster's own. It sends no alerts for `#fencing-…` and `#power-…`, and neither replans for
 * them nor shows them to rules if they are permanent.
 */
function hasDefaultTrait(lifetime: Lifetime, name: string, trait: Trait): boolean {
  const isQuiet = /^#(power|fencing)-/.test(name);
  switch (trait) {
    case "replans":
    case "rules":
      return lifetime === "permanent" ? !isQuiet : !isReportAttribute(name);
    case "alerts":
      return !isQuiet && !isReportAttribute(name);
    case "reserved":
      return false;
    case "requested":
      return !name.startsWith("#");
  }
}

/** The longest prefix comes first. */
function rowsOf(lifetime: Lifetime) {
  const rows = Object.values(RECORDS).filter(
    ({ scope }) => (scope === "transient") === (lifetime === "transient"),
  );
  return {
    byName: new Map(rows.filter((row) => "name" in row).map((row) => [row.name, row])),
    families: rows
      .filter((row) => "prefix" in row)
      .sort((a, b) => b.prefix.length - a.prefix.length),
  };
}
