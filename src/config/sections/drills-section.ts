import { didYouMean } from "../../core/suggestion.ts";
import type { PlannedDrill } from "../../model/definition/drill-result.ts";
import type { Expression, Rule } from "../../model/definition/rule.ts";
import type { LoadContext } from "../values/load-context.ts";
import { MapFields } from "../values/map-fields.ts";
import { readRule } from "../values/rule-expression.ts";
import { quote, readMap } from "../values/value-readers.ts";
import type { YamlEntry } from "../yaml/yaml-tree.ts";

const SCHEDULE = "schedule: monthdays=1-7 weekdays=7 hours=3";
const EXAMPLE = `target: web, ${SCHEDULE}`;

/** The syntax of `paceline drill --probe`. */
const PROBE = /^(https?:\/\/[^/\s]\S*|tcp:(\[[^\]\s]+\]|[^:[\]/\s]+):\d{1,5})$/;

/** Reads `drills`, the scheduled failover tests. `names` lists the resources and nodes. */
export function readDrills(
  context: LoadContext,
  entry: YamlEntry | undefined,
  names: readonly string[],
): PlannedDrill[] {
  const map =
    entry && readMap(context, entry.value, "drills", `drills: { monthly: { ${EXAMPLE} } }`);
  return map?.entries.flatMap((each) => readDrill(context, each, names) ?? []) ?? [];
}

function readDrill(
  context: LoadContext,
  entry: YamlEntry,
  names: readonly string[],
): PlannedDrill | undefined {
  const { report } = context;
  const map = readMap(context, entry.value, `drill ${entry.key}`, EXAMPLE);
  if (map === undefined) return undefined;
  const fields = new MapFields(context, map, `drill ${entry.key}`, entry.keySpan);
  const target = fields.text("target");
  if (!fields.has("target")) fields.missing("target", "the resource or node that fails over");
  const text = fields.text("schedule", SCHEDULE);
  if (!fields.has("schedule")) fields.missing("schedule", SCHEDULE);
  const probes = fields.words("probes") ?? [];
  fields.finish();
  for (const { text, span } of probes) {
    if (PROBE.test(text)) continue;
    const hint = "http://10.0.0.100/ or tcp:10.0.0.100:5432";
    report.error("BAD_PROBE", span, `${quote(text)} cannot be probed`, hint);
  }
  if (target !== undefined && !names.includes(target)) {
    const message = `drill ${entry.key} names ${quote(target)}, which is neither a resource nor a node`;
    const hint = didYouMean(target, names, "declare it under resources");
    report.error("DANGLING_REFERENCE", fields.value("target")?.span, message, hint);
  }
  const span = fields.value("schedule")?.span ?? entry.keySpan;
  const rule = text && readRule(context, { text: whole(text), span }, `drill-${entry.key}`);
  if (target === undefined || !rule) return undefined;
  if (!isOfDates(rule)) {
    const message = `the schedule of drill ${entry.key} may contain only dates and times`;
    report.error("BAD_SCHEDULE", span, message, SCHEDULE);
  }
  return { name: entry.key, target, schedule: rule, probes: probes.map(({ text }) => text) };
}

/** Adds the prefix `date spec`, which a schedule may omit. */
function whole(text: string): string {
  return /^\s*\w+=/.test(text) ? `date spec ${text}` : text;
}

function isOfDates(condition: Rule | Expression): boolean {
  if ("kind" in condition) return condition.kind === "date";
  return condition.conditions.every(isOfDates);
}
