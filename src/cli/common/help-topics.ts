import { readFileSync } from "node:fs";
import type { Paint } from "../../views/format/paint.ts";

/** `src/manual` in a checkout, `dist/manual` in an installation. */
const PAGES = new URL("../../manual/", import.meta.url);
/** The reference of all settings, shown as a help topic. */
const REFERENCE = new URL("../../../etc/reference.yaml", import.meta.url);

/** The table of contents, in the order of the README. */
export const TOPIC_GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Get started": [
    "setup",
    "concepts",
    "containers",
    "hosts",
    "database",
    "postgresql",
    "mysql",
    "redis",
    "postgresql-settings",
    "postgresql-backups",
    "drbd",
    "shared-disks",
    "importing",
    "keepalived",
    "pacemaker",
    "handover",
  ],
  Configure: [
    "definition",
    "reference",
    "addresses",
    "load-balancers",
    "changes",
    "reverting",
    "reconfiguring",
    "agents",
    "resources",
    "placement",
    "constraints",
    "services",
    "networks",
    "quorum",
    "outages",
    "sites",
    "fencing",
    "fence-agents",
    "interruptions",
    "secrets",
  ],
  Operate: [
    "operation",
    "maintenance",
    "health",
    "monitoring",
    "alerts",
    "automation",
    "drills",
    "upgrades",
    "older-upgrades",
    "troubleshooting",
    "blocked",
    "recovery",
    "guardian",
  ],
  Reference: [
    "settings",
    "problems",
    "metrics",
    "guarantees",
    "measurements",
    "hacking",
    "checkers",
  ],
};

/** Maps the names of pages in earlier releases to the pages that now have their contents. */
export const FORMER_TOPICS: ReadonlyMap<string, string> = new Map([
  ["backup", "recovery"],
  ["editing", "definition"],
  ["fence-devices", "fencing"],
  ["releases", "upgrades"],
  ["replication", "database"],
]);

/** The current names of the pages of `paceline help TOPIC`. */
export function helpTopics(): string[] {
  return Object.values(TOPIC_GROUPS).flat().sort();
}

/** Renders a manual page for the terminal; undefined if there is no such page. */
export async function topicText(topic: string, paint: Paint): Promise<string | undefined> {
  const name = FORMER_TOPICS.get(topic) ?? topic;
  if (!helpTopics().includes(name)) return undefined;
  if (name === "reference") return readFileSync(REFERENCE, "utf8");
  const { manualText } = await import("../../views/format/manual-text.ts");
  return `${manualText(readFileSync(new URL(`${name}.md`, PAGES), "utf8"), paint).join("\n")}\n`;
}
