import {
  DEFAULT_MONITOR_INTERVAL,
  DEFAULT_UNPROMOTED_INTERVAL,
} from "../../config/resources/default-monitors.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import type { OperationDefinition } from "../../model/definition/policy-definition.ts";
import { ensureMap, listOf, mapOf, setPairs } from "./definition-draft.ts";
import type { ResourceWords } from "./resource-words.ts";

/** A resource has these monitors only while it has no `operations`, so an edit must write them out. */
export function defaultMonitors(isPromotable: boolean): Plain {
  if (!isPromotable) return { interval: DEFAULT_MONITOR_INTERVAL };
  return [
    { interval: DEFAULT_MONITOR_INTERVAL, role: "Promoted" },
    { interval: DEFAULT_UNPROMOTED_INTERVAL, role: "Unpromoted" },
  ];
}

/** Writes out operations that the resource has implicitly, so that an edit keeps their other options. */
export function writeImplicit(
  resource: PlainMap,
  name: string,
  implicit: readonly OperationDefinition[],
): void {
  if (operationsNamed(resource, name).length > 0) return;
  for (const { interval = "0", options, params } of implicit.filter((each) => each.name === name)) {
    const operation = addOperation(resource, name);
    Object.assign(operation, interval === "0" ? {} : { interval }, Object.fromEntries(options));
    for (const { values } of params) setPairs(operation, "params", Object.fromEntries(values));
  }
}

/** Each given operation changes the options of one with the same name and role, or is added. */
export function setOperations(resource: PlainMap, operations: ResourceWords["operations"]): void {
  const used = new Set<PlainMap>();
  for (const { name, options: given } of operations) {
    const candidates = operationsNamed(resource, name).filter(
      (each) =>
        !used.has(each) &&
        isPromoted(each) === isPromoted(given) &&
        isStopped(each) === isStopped(given),
    );
    const operation =
      candidates.find((each) => each["interval"] === given["interval"]) ??
      candidates[0] ??
      addOperation(resource, name);
    used.add(operation);
    // Agents' meta-data calls the check level `depth`, and many guides copy that.
    const { depth, OCF_CHECK_LEVEL = depth === "0" ? undefined : depth, ...options } = given;
    setPairs({ operation }, "operation", options);
    if (OCF_CHECK_LEVEL !== undefined) setPairs(operation, "params", { OCF_CHECK_LEVEL });
    if (name === "monitor") operation["interval"] ??= DEFAULT_MONITOR_INTERVAL;
  }
}

function isPromoted({ role }: PlainMap): boolean {
  return /^(promoted|master)$/i.test(String(role));
}

function isStopped({ role }: PlainMap): boolean {
  return /^stopped$/i.test(String(role));
}

/** Converts the short form `monitor: 10s` to a map. */
function operationsNamed(resource: PlainMap, name: string): PlainMap[] {
  const block = resource["operations"];
  if (Array.isArray(block)) return block.map(mapOf).filter((each) => each["name"] === name);
  const byName = mapOf(block);
  const found = listOf(byName[name]).map((each) => (isPlainMap(each) ? each : { interval: each }));
  if (found.length > 0) byName[name] = Array.isArray(byName[name]) ? found : found[0]!;
  return found;
}

function addOperation(resource: PlainMap, name: string): PlainMap {
  const block = resource["operations"];
  const operation = Array.isArray(block) ? { name } : {};
  if (Array.isArray(block)) block.push(operation);
  else {
    const byName = ensureMap(resource, "operations");
    const others = listOf(byName[name]);
    byName[name] = others.length === 0 ? operation : [...others, operation];
  }
  return operation;
}
