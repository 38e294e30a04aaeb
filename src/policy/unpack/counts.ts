/** Parses a non-negative integer. Returns `fallback` if the text is absent and 0 if it is invalid. */
export function countOr(text: string | undefined, fallback: number): number {
  if (text === undefined) return fallback;
  const found = /^\s*([+-]?\d+)/.exec(text);
  return found === null ? 0 : Math.max(0, Number(found[1]));
}
