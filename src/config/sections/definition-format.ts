import type { LoadContext } from "../values/load-context.ts";
import { readInteger } from "../values/value-readers.ts";
import type { YamlMap } from "../yaml/yaml-tree.ts";

/**
 * The definition format that this release reads and writes. It changes only when an existing
 * setting changes its meaning. A new setting needs no new format, because older releases reject it.
 */
export const DEFINITION_FORMAT = 1;

/**
 * Reports a newer format. The caller then stops, because other apparent errors may be valid in that
 * format.
 */
export function isNewerFormat(context: LoadContext, map: YamlMap): boolean {
  const value = map.entries.find(({ key }) => key === "format")?.value;
  if (value === undefined) return false;
  const format = readInteger(context, value, "format", { min: 1 });
  if (format === undefined || format <= DEFINITION_FORMAT) return false;
  const message = `the definition has format ${format}; this release reads up to ${DEFINITION_FORMAT}`;
  context.report.error("NEWER_FORMAT", value.span, message, "upgrade paceline on this node first");
  return true;
}
