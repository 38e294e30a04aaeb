import { parseBoolean } from "../../core/written-boolean.ts";

/** The values that an agent's meta-data allows for a parameter (OCF 1.1, `content`). */
export interface ParameterContent {
  /** string, integer, boolean or select. Other types are not checked. */
  readonly type: string;
  /** The allowed values of a select. */
  readonly choices?: readonly string[];
}

/** Describes the expected value; undefined if `value` is valid or the type is unknown. */
export function expectedValueWords(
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
