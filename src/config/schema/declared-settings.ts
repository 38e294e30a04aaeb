import type { Setting, Settings } from "../../model/settings/setting.ts";
import { SETTINGS, TOP_LEVEL } from "../../model/settings/setting-table.ts";
import { CHANGE_WORDS, writtenDefault } from "../../model/text/setting-words.ts";
import type { Schema } from "./value-schemas.ts";

type Members = Readonly<Record<string, Schema>>;

/** Adds each setting's meaning, default and way of changing to the schema of the definition. */
export function withDeclarations(root: Schema): Schema {
  const sections = Object.entries(SETTINGS).map(([name, settings]) => {
    const section = membersOf(root)[name] ?? {};
    if (name !== "nodes") return [name, described(section, settings)];
    const node = section["additionalProperties"] as Schema;
    return [name, { ...section, additionalProperties: described(node, settings) }];
  });
  const properties = { ...membersOf(described(root, TOP_LEVEL)), ...Object.fromEntries(sections) };
  return { ...root, properties };
}

function membersOf(schema: Schema): Members {
  return schema["properties"] as Members;
}

function described(schema: Schema, settings: Settings): Schema {
  const members = Object.entries(membersOf(schema)).map(([key, member]) => {
    const setting = settings[key];
    return [key, { ...member, ...(setting && annotations(setting)) }];
  });
  return { ...schema, properties: Object.fromEntries(members) };
}

function annotations(setting: Setting): Schema {
  const { meaning, automatic, change } = setting;
  const fallback = automatic === undefined ? "" : ` Default: ${automatic}.`;
  return {
    description: `${meaning}${fallback} Changes: ${CHANGE_WORDS[change]}.`,
    default: writtenDefault(setting),
  };
}
