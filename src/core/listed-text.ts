/*
 * A text with a list: its first line is the headline, and each further line starts with "- ".
 * Problems and errors use this form for reasons that have several parts.
 */

const ITEM = "\n- ";

/** Appends items to a text, which may have a list already. Empty items are left out. */
export function withList(text: string, items: readonly string[]): string {
  const lines = items.map((item) => item.replace(/\s*\n\s*/g, " ")).filter((item) => item !== "");
  return [text, ...lines].join(ITEM);
}

export function splitList(text: string): { readonly headline: string; readonly items: string[] } {
  const [headline = "", ...items] = text.split(ITEM);
  return { headline, items };
}

/** For logs, the timeline and JSON, whose readers expect one line. */
export function oneLine(text: string): string {
  const { headline, items } = splitList(text);
  if (items.length === 0) return headline;
  return `${headline}${headline.includes(": ") ? ";" : ":"} ${items.join("; ")}`;
}
