import { isFields } from "../../core/json-fields.ts";
import type { TimelineEntry } from "./control.ts";

/** The maximum number of entries accepted from one message. */
const BATCH_MAX = 200;

const PHASES: ReadonlySet<unknown> = new Set<TimelineEntry["phase"]>([
  "fault",
  "detection",
  "decision",
  "fencing",
  "recovery",
  "stable",
  "change",
  "note",
]);
const TEXT_MAX = 4_000;

/** Returns the valid entries among those that a peer sent. */
export function readEntries(value: unknown): TimelineEntry[] {
  if (!Array.isArray(value)) return [];
  return value.slice(-BATCH_MAX).filter(isEntry);
}

/** Validates an entry from a peer or from disk. */
export function isEntry(value: unknown): value is TimelineEntry {
  if (!isFields(value)) return false;
  const texts = [value["message"], value["origin"]];
  const further = [value["incident"], value["node"], value["resource"], value["operation"]];
  const { downSince, drill, fact, outages = [], omits = [] } = value;
  return (
    Number.isFinite(value["at"]) &&
    (downSince === undefined || Number.isFinite(downSince)) &&
    (drill === undefined || isDrill(drill)) &&
    (fact === undefined || (isFields(fact) && isText(fact["code"]))) &&
    Array.isArray(outages) &&
    outages.every(isFields) &&
    Array.isArray(omits) &&
    Number.isSafeInteger(value["number"]) &&
    PHASES.has(value["phase"]) &&
    texts.every(isText) &&
    further.every((each) => each === undefined || isText(each))
  );
}

function isDrill(value: unknown): boolean {
  if (!isFields(value)) return false;
  const { name, outcome, resources } = value;
  return isText(name) && isText(outcome) && Array.isArray(resources) && resources.every(isText);
}

function isText(value: unknown): boolean {
  return typeof value === "string" && value.length <= TEXT_MAX;
}
