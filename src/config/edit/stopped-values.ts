import type { StoppedValues } from "../../model/definition/stopped-settings.ts";
import { isPlainMap } from "../write/flow-text.ts";
import { patchDefinition, readPlain } from "./patch-definition.ts";

/** Writes values into a definition's text. Returns undefined if its layout cannot be edited. */
export function withStoppedValues(text: string, values: StoppedValues): string | undefined {
  const wanted = readPlain(text);
  if (wanted === undefined) return undefined;
  for (const [path, value] of Object.entries(values)) {
    const [name = "", key = ""] = path.split(".");
    const section = wanted[name];
    wanted[name] = { ...(isPlainMap(section) && section), [key]: value };
  }
  return patchDefinition(text, wanted);
}
