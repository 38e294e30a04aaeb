import { readdirSync, readFileSync } from "node:fs";
import type { Paint } from "../../views/format/paint.ts";

/** In a checkout `src/manual`, installed `dist/manual`. */
const PAGES = new URL("../../manual/", import.meta.url);
/** Every setting of a definition; it lies beside them. */
const REFERENCE = new URL("../../../etc/reference.yaml", import.meta.url);

/** What `paceline help TOPIC` explains beside the commands. */
export function helpTopics(): string[] {
  const pages = readdirSync(PAGES).filter((file) => file.endsWith(".md"));
  return [...pages.map((file) => file.slice(0, -".md".length)), "reference"].sort();
}

/** The page as it is shown on a terminal; undefined where there is none of this name. */
export async function topicText(name: string, paint: Paint): Promise<string | undefined> {
  if (!helpTopics().includes(name)) return undefined;
  if (name === "reference") return readFileSync(REFERENCE, "utf8");
  const { manualText } = await import("../../views/format/manual-text.ts");
  return `${manualText(readFileSync(new URL(`${name}.md`, PAGES), "utf8"), paint).join("\n")}\n`;
}
