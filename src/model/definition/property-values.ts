import { parseBoolean } from "../../core/written-boolean.ts";
import { parseDuration } from "../../core/written-duration.ts";
import { PROPERTIES, type PropertyName } from "../settings/property-table.ts";
import type { Setting, SettingValue } from "../settings/setting.ts";
import { plainValue } from "./plain-value.ts";
import type { PolicyDefinition } from "./policy-definition.ts";

type Table = typeof PROPERTIES;
type Source = Pick<PolicyDefinition, "properties">;

/** The names of the properties whose declarations match. */
export type PropertyWith<Shape> = {
  [Name in PropertyName]: Table[Name] extends Shape ? Name : never;
}[PropertyName];

/** The value of a property, or its default. Properties that may depend on rules are known only to the planner. */
export function propertyOf<Name extends PropertyWith<{ rules: false }>>(
  source: Source,
  name: Name,
): SettingValue<Table[Name]> {
  const setting: Setting = PROPERTIES[name];
  const text = writtenProperty(source, name);
  const value = text === undefined ? undefined : parseValue(setting, text);
  return (value ?? setting.default) as SettingValue<Table[Name]>;
}

/** The text of a property, if it is set without a rule. */
export function writtenProperty({ properties }: Source, name: PropertyName): string | undefined {
  return plainValue(properties, name);
}

function parseValue({ kind }: Setting, text: string): Setting["default"] {
  if (typeof kind !== "string") return kind.find((choice) => choice === text.toLowerCase());
  if (kind === "text") return text;
  if (kind === "boolean") return parseBoolean(text);
  if (kind === "duration") return parseDuration(text);
  const value = Number.parseFloat(text);
  return Number.isNaN(value) ? undefined : value;
}
