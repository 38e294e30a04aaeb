import { readFileSync } from "node:fs";
import { packageFile } from "../../io/package-files.ts";
import type { Paint } from "../../views/format/paint.ts";

/** The table of contents, in the order of the README. */
export const TOPIC_GROUPS: Readonly<Record<string, readonly string[]>> = {
  Tutorials: ["first-address", "fenced-pair", "postgresql", "mysql", "redis", "drbd"],
  Emergencies: ["troubleshooting", "missing-nodes", "no-primary", "blocked", "damaged-state"],
  Concepts: ["failover", "quorum", "fencing", "replication", "guarantees", "security"],
  Configure: [
    "setup",
    "definition",
    "resources",
    "placement",
    "addresses",
    "services",
    "fence-devices",
    "storage",
  ],
  Operate: [
    "operation",
    "monitoring",
    "database",
    "postgresql-admin",
    "mysql-admin",
    "redis-admin",
    "upgrades",
    "keepalived",
    "pacemaker",
    "importing",
  ],
  Reference: [
    "commands",
    "settings",
    "reference",
    "timing",
    "problems",
    "metrics",
    "glossary",
    "measurements",
    "release-notes",
  ],
  "For developers": ["architecture", "testing", "releasing", "release-report"],
};

/** Maps the names of pages in earlier releases to the pages that now have their contents. */
export const FORMER_TOPICS: ReadonlyMap<string, string> = new Map([
  ["agents", "resources"],
  ["alerts", "monitoring"],
  ["automation", "setup"],
  ["backup", "operation"],
  ["changes", "definition"],
  ["checkers", "testing"],
  ["concepts", "failover"],
  ["constraints", "placement"],
  ["containers", "setup"],
  ["drills", "operation"],
  ["editing", "definition"],
  ["fence-agents", "fence-devices"],
  ["guardian", "failover"],
  ["hacking", "testing"],
  ["handover", "importing"],
  ["health", "monitoring"],
  ["hosts", "setup"],
  ["interruptions", "failover"],
  ["load-balancers", "addresses"],
  ["maintenance", "operation"],
  ["mysql-backups", "mysql-admin"],
  ["mysql-settings", "mysql-admin"],
  ["networks", "setup"],
  ["older-upgrades", "release-notes"],
  ["outages", "missing-nodes"],
  ["pools", "database"],
  ["postgresql-backups", "postgresql-admin"],
  ["postgresql-settings", "postgresql-admin"],
  ["reconfiguring", "definition"],
  ["recovery", "damaged-state"],
  ["releases", "release-notes"],
  ["reverting", "definition"],
  ["secrets", "security"],
  ["shared-disks", "storage"],
  ["sites", "quorum"],
]);

/** The current names of the pages of `paceline help TOPIC`. */
export function helpTopics(): string[] {
  return Object.values(TOPIC_GROUPS).flat().sort();
}

/** Renders a manual page for the terminal; undefined if there is no such page. */
export async function topicText(topic: string, paint: Paint): Promise<string | undefined> {
  const name = FORMER_TOPICS.get(topic) ?? topic;
  if (!helpTopics().includes(name)) return undefined;
  if (name === "reference") return readFileSync(packageFile("etc/reference.yaml"), "utf8");
  const { manualText } = await import("../../views/format/manual-text.ts");
  const page = readFileSync(packageFile(`dist/manual/${name}.md`), "utf8");
  return `${manualText(page, paint).join("\n")}\n`;
}
