import { readdirSync, readFileSync } from "node:fs";
import type { Paint } from "../../views/format/paint.ts";

/** `src/manual` in a checkout, `dist/manual` in an installation. */
const PAGES = new URL("../../manual/", import.meta.url);
/** The reference of all settings, shown as a help topic. */
const REFERENCE = new URL("../../../etc/reference.yaml", import.meta.url);

/** The names of the manual pages that `paceline help TOPIC` accepts. */
export function helpTopics(): string[] {
  const pages = readdirSync(PAGES).filter((file) => file.endsWith(".md"));
  return [...pages.map((file) => file.slice(0, -".md".length)), "reference"].sort();
}

/** Renders a manual page for the terminal; undefined if there is no such page. */
export async function topicText(name: string, paint: Paint): Promise<string | undefined> {
  if (!helpTopics().includes(name)) return undefined;
  if (name === "reference") return readFileSync(REFERENCE, "utf8");
  const { manualText } = await import("../../views/format/manual-text.ts");
  return `${manualText(readFileSync(new URL(`${name}.md`, PAGES), "utf8"), paint).join("\n")}\n`;
}
