import { closest } from "../../core/suggestion.ts";
import type { AgentParameter } from "../../model/agents/agent-meta-data.ts";

const WORD = /^[a-z][\w-]*$/i;

/**
 * Returns true if the parameter's description quotes this value. Many agents document their choices
 * only there, regardless of the declared type (the boolean `force_unmount` accepts `safe`).
 */
export function isDescribed({ longdesc }: AgentParameter, text: string): boolean {
  return quotedIn(longdesc).includes(text);
}

/**
 * Suggests a documented value that differs from `text` only in case or by a typing error. Agents
 * compare values exactly.
 */
export function suggestChoice(
  { longdesc, defaultValue = "" }: AgentParameter,
  text: string,
): string | undefined {
  const described = quotedIn(longdesc);
  const words = [...described, ...(WORD.test(defaultValue) ? [defaultValue] : [])];
  if (!WORD.test(text) || words.includes(text) || hasWord(longdesc, text)) return undefined;
  const sameWord = words.find((each) => each.toLowerCase() === text.toLowerCase());
  if (sameWord !== undefined) return sameWord;
  // The quoted words are a list of choices only if they include the default.
  const areChoices = described.length > 1 && described.includes(defaultValue);
  return areChoices ? closest(text, words) : undefined;
}

function quotedIn(description: string): string[] {
  return [...description.matchAll(/["'`]([a-z][\w-]*)["'`]/gi)].map(([, word]) => word!);
}

function hasWord(description: string, text: string): boolean {
  return description.split(/[^\w-]+/).includes(text);
}
