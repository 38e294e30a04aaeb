import { parseBoolean } from "../../core/written-boolean.ts";

/** What an agent's meta-data says of the values of a parameter (OCF 1.1, `content`). */
export interface ParameterContent {
  /** string, integer, boolean, select …; what else agents write there says nothing. */
  readonly type: string;
  /** For a select. */
  readonly choices?: readonly string[];
}

/** What a value should be instead, in words; undefined where it is allowed, or nothing is known. */
export function wantedInstead(
  { type, choices = [] }: ParameterContent,
  value: string,
): string | undefined {
  const text = value.trim();
  if (text === "") return undefined;
  switch (type) {
    case "integer":
      return /^[+-]?\d+$/.test(text) ? undefined : "a whole number";
    case "boolean":
      return parseBoolean(text) === undefined ? "true or false" : undefined;
    case "select": {
      const isChoice = choices.some((choice) => choice.toLowerCase() === text.toLowerCase());
      return isChoice || choices.length === 0 ? undefined : `one of ${choices.join(", ")}`;
    }
    default:
      return undefined;
  }
}
