import type { LoadContext } from "../values/load-context.ts";
import { readInteger } from "../values/value-readers.ts";
import type { YamlMap } from "../yaml/yaml-tree.ts";

/**
 * The format of definitions that this release writes and reads. A setting that is new does not make a new
 * one: releases that do not know it refuse it. One that means something else than before does.
 */
export const DEFINITION_FORMAT = 1;

/** Says of a newer format only that: whatever else seems wrong with it may be right there. */
export function isNewerFormat(context: LoadContext, map: YamlMap): boolean {
  const value = map.entries.find(({ key }) => key === "format")?.value;
  if (value === undefined) return false;
  const format = readInteger(context, value, "format", { min: 1 });
  if (format === undefined || format <= DEFINITION_FORMAT) return false;
  const message = `the definition has format ${format}; this release reads up to ${DEFINITION_FORMAT}`;
  context.report.error("NEWER_FORMAT", value.span, message, "upgrade paceline on this node first");
  return true;
}
