/**
 * What applies when a key is omitted. A string is a value as one would write it in a definition,
 * with commas between the items of a list. test/tools/documented-defaults.test.ts compares each
 * value with the product.
 */
export type KeyDefault = string | { readonly text: string; readonly value?: string };

/** The key is optional, or one of several alternatives, and nothing takes its place. */
export const NONE: KeyDefault = { text: "none" };

export const REQUIRED: KeyDefault = { text: "required" };

/** Describes a default that is not a fixed value. No test checks the description. */
export function prose(text: string): KeyDefault {
  return { text };
}

/** A value that has an exception. Only the value is tested. */
export function usually(value: string, exception: string): KeyDefault {
  return { text: `${value}; ${exception}`, value };
}

export function textOf(fallback: KeyDefault): string {
  return typeof fallback === "string" ? fallback : fallback.text;
}

export function literalOf(fallback: KeyDefault): string | undefined {
  return typeof fallback === "string" ? fallback : fallback.value;
}
