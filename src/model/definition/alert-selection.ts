import type { AlertSettings } from "./definition.ts";

/** The default of `select`, as in Pacemaker. */
const USUAL = ["nodes", "fencing", "resources"];

/** Splits a list option into words. Returns `otherwise` if it is unset or empty. */
export function alertListOption(
  settings: AlertSettings,
  option: string,
  otherwise: readonly string[],
): readonly string[] {
  const text = settings.options.get(option)?.trim();
  return text === undefined || text === "" ? otherwise : text.split(/\s+/);
}

/**
 * The subject for the start and end of an incident, the only one that receivers with `on:
 * incidents` get. In contrast, `select: [incidents]` reports each fault.
 */
export const TURNS = "incident-turns";

/** Whether an alert selects a subject. If it lists attributes, only those match. */
export function isAbout(settings: AlertSettings, subject: string, attribute?: string): boolean {
  if (settings.options.get("on") === "incidents") return subject === TURNS;
  if (!alertListOption(settings, "select", USUAL).includes(subject)) return false;
  if (attribute === undefined) return true;
  return alertListOption(settings, "attributes", [attribute]).includes(attribute);
}
