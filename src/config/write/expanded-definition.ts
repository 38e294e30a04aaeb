import { expandDatabases } from "../resources/database-form.ts";
import { DefinitionReport } from "../yaml/definition-report.ts";
import { SourceText } from "../yaml/source-text.ts";
import { readYamlTree, type YamlMap, type YamlValue } from "../yaml/yaml-tree.ts";
import { writePlain } from "./plain-writer.ts";

/** Writes an equivalent definition without short forms, aliases or comments. */
export function expandedDefinition(text: string): string | undefined {
  const report = new DefinitionReport(new SourceText(text, undefined), true);
  const root = readYamlTree(text, report);
  if (root?.kind !== "map") return undefined;
  const uses = { references: [], attributeUses: [], agentUses: [] };
  const context = {
    report,
    text,
    simulation: false,
    ...uses,
    ids: new Map(),
    idNumbers: new Map(),
  };
  return writePlain(plainMap(expandDatabases(context, root)));
}

function plainMap({ entries }: YamlMap): Record<string, unknown> {
  return Object.fromEntries(entries.map(({ key, value }) => [key, plainOf(value)]));
}

function plainOf(value: YamlValue): unknown {
  if (value.kind === "scalar") return value.isNull ? null : value.text;
  return value.kind === "list" ? value.items.map(plainOf) : plainMap(value);
}
