import { FORMER_PROPERTIES } from "../../model/definition/former-options.ts";
import { IGNORED_PROPERTIES } from "../../model/settings/ignored-properties.ts";
import {
  CLONE_SETTINGS,
  FORMER_META,
  OPERATION_SETTINGS,
  PLACEMENT_SETTINGS,
  RESOURCE_SETTINGS,
} from "../../model/settings/resource-settings.ts";
import type { Option, Options, Setting, Settings } from "../../model/settings/setting.ts";
import { SETTINGS, TOP_LEVEL } from "../../model/settings/setting-table.ts";
import { CHANGE_WORDS, writtenDefault } from "../../model/text/setting-words.ts";

import { agentSections, databaseSections } from "./agent-parameters.ts";
import { ENTRY_SECTIONS, FORMER_ENTRY_KEYS } from "./entry-keys.ts";
import { textOf } from "./key-default.ts";
import { namedTable, pageOfBlocks } from "./markdown-table.ts";

const INTRODUCTION = `# Settings

This page lists every key of \`cluster.yaml\`, and \`paceline help reference\` prints a definition that uses them. The columns "rules" and "changes" say whether
a value may [depend on a rule](definition.md#settings-that-depend-on-rules), and [how it changes](definition.md#change-cluster-wide-settings) in a running cluster.

A count is an integer of 0 or more, and a threshold is a count or INFINITY. A score is an integer, INFINITY or -INFINITY.
A duration has a unit, as in 100ms or 5min, or is a number of seconds.`;

/** The text of the manual page `settings`. */
export function settingsPage(): string {
  const sections = Object.entries({ "Top level": TOP_LEVEL, ...SETTINGS });
  const formerNames = Object.entries({ ...FORMER_PROPERTIES, ...FORMER_META });
  const blocks = [
    INTRODUCTION,
    ...sections.flatMap(([name, settings]) => [`## ${name}`, settingTable(settings)]),
    "## Resource meta attributes",
    "Set these in the `meta` of a resource, or under `defaults: resource`. Members inherit them from their group or clone.",
    optionTable({ ...RESOURCE_SETTINGS, ...PLACEMENT_SETTINGS }),
    "## Clone meta attributes",
    "Clones and `defaults: resource` also accept these.",
    optionTable(CLONE_SETTINGS),
    "## Operation options",
    "Set these in an entry of `operations`. `defaults: operation` can supply `timeout`, `on-fail`, `start-delay` and `interval-origin`.",
    optionTable(OPERATION_SETTINGS),
    ...entrySections(),
    ...databaseSections(),
    ...agentSections(),
    "## Properties without effect",
    "The options of Pacemaker in this and the next section load with a warning, and have no default.",
    ignoredTable(IGNORED_PROPERTIES),
    "## Operation options without effect",
    ignoredTable(OPERATION_SETTINGS),
    "## Former names",
    namedTable(
      ["property or meta attribute that loads with a warning", "current name"],
      formerNames.map(([former, current]) => [former, `\`${current}\``]),
    ),
    namedTable(
      ["option or parameter of a fence device, or option of a container", "current name"],
      FORMER_ENTRY_KEYS.map(([former, current]) => [former, `\`${current}\``]),
    ),
  ];
  return pageOfBlocks(blocks);
}

function entrySections(): string[] {
  return ENTRY_SECTIONS.flatMap(({ title, tables }) => [
    `## ${title}`,
    ...tables.flatMap(({ introduction, keys }) => [
      introduction,
      namedTable(
        ["key", "default", "meaning"],
        Object.entries(keys).map(([name, [fallback, meaning]]) => [
          name,
          textOf(fallback),
          meaning,
        ]),
      ),
    ]),
  ]);
}

function settingTable(settings: Settings): string {
  const rows = Object.entries(settings).map(([name, setting]) => {
    const { kind, rules, change, meaning } = setting;
    return [
      name,
      typeText(kind),
      defaultText(setting),
      rules ? "yes" : "no",
      CHANGE_WORDS[change],
      meaning,
    ];
  });
  return namedTable(["setting", "type", "default", "rules", "changes", "meaning"], rows);
}

function optionTable(options: Options): string {
  const rows = Object.entries(options).flatMap(([name, option]) =>
    "hint" in option ? [] : [[name, typeText(option.kind), defaultText(option), option.meaning]],
  );
  return namedTable(["setting", "type", "default", "meaning"], rows);
}

function ignoredTable(options: Options): string {
  const rows = Object.entries(options).flatMap(([name, option]) =>
    "hint" in option ? [[name, typeText(option.kind), option.hint]] : [],
  );
  return namedTable(["setting", "type", "replacement or reason"], rows);
}

function typeText(kind: Setting["kind"]): string {
  if (kind === "failback") return "always, never, after DURATION";
  return typeof kind === "string" ? kind : kind.join(", ");
}

function defaultText(option: Option | Setting): string {
  return String(writtenDefault(option) ?? option.automatic ?? "none");
}
