import type { Setting, Settings } from "../model/settings/setting.ts";
import { SETTINGS, TOP_LEVEL } from "../model/settings/setting-table.ts";
import { CHANGE_WORDS, writtenDefault } from "../model/text/setting-words.ts";

const INTRODUCTION = `# Settings

[Changing settings](reconfiguring.md) explains the columns "rules" and "changes". For the keys of resources, fence devices and other
named entries, see \`paceline help reference\`. Pacemaker's other cluster options load with a warning and have no effect.
`;

/** The text of the manual page `settings`. */
export function settingsPage(): string {
  const sections = Object.entries({ "Top level": TOP_LEVEL, ...SETTINGS });
  return [INTRODUCTION, ...sections.map(([name, settings]) => section(name, settings))].join("\n");
}

function section(name: string, settings: Settings): string {
  const rows = Object.entries(settings).map(
    ([key, setting]) => `| \`${key}\` | ${cells(setting).join(" | ")} |\n`,
  );
  return `## ${name}\n\n| setting | type | default | rules | changes | meaning |\n|---|---|---|---|---|---|\n${rows.join("")}`;
}

function cells(setting: Setting): string[] {
  const { kind, automatic, rules, change, meaning } = setting;
  const type = typeof kind === "string" ? kind : kind.join(", ");
  const fallback = String(writtenDefault(setting) ?? automatic ?? "none");
  return [type, fallback, rules ? "yes" : "no", CHANGE_WORDS[change], meaning];
}
