import { closest } from "../../core/suggestion.ts";
import type { AgentParameter } from "../../model/agents/agent-meta-data.ts";

const WORD = /^[a-z][\w-]*$/i;

/**
 * Few agents list the choices of a parameter; many name them in its description, in quotes. True where
 * this is one of them, whatever the type says (`force_unmount` is a boolean and takes `safe`).
 */
export function isDescribed({ longdesc }: AgentParameter, text: string): boolean {
  return quotedIn(longdesc).includes(text);
}

/**
 * What was meant by a word that the description has in another case, or almost: scripts compare letter
 * by letter, and take the rest for something else.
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
  // With the default among them, they are the choices, and not just something that is spoken of.
  const areChoices = described.length > 1 && described.includes(defaultValue);
  return areChoices ? closest(text, words) : undefined;
}

function quotedIn(description: string): string[] {
  return [...description.matchAll(/["'`]([a-z][\w-]*)["'`]/gi)].map(([, word]) => word!);
}

function hasWord(description: string, text: string): boolean {
  return description.split(/[^\w-]+/).includes(text);
}
