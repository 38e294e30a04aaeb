import { splitList } from "../../core/listed-text.ts";
import { plain } from "./paint.ts";

/** Renders a text that may have a list. The headline follows `prefix`, and each item follows `indent`. */
export function listLines(text: string, prefix: string, indent: string): string[] {
  const { headline, items } = splitList(text);
  return [`${prefix}${plain(headline)}`, ...items.map((item) => `${indent}- ${plain(item)}`)];
}
