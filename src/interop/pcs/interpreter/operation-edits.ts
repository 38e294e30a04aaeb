import { isSame } from "../../../config/edit/patch-definition.ts";
import {
  ensureMap,
  listOf,
  mapOf,
  removeItems,
  setPairs,
} from "../../../config/edit/plain-edits.ts";
import { engineOf } from "../../../config/resources/database-engines.ts";
import {
  DEFAULT_MONITOR_INTERVAL,
  DEFAULT_UNPROMOTED_INTERVAL,
} from "../../../config/resources/default-monitors.ts";
import { OPERATION_NAMES } from "../../../config/values/resource-options.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../../config/write/flow-text.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import { parseDuration } from "../../../core/written-duration.ts";
import {
  type OperationDefinition,
  primitivesIn,
} from "../../../model/definition/policy-definition.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { refuse } from "./pcs-arguments.ts";
import { type ResourceWords, readOperations } from "./resource-words.ts";
import { membersOf, writtenResource } from "./written-resources.ts";

type Operations = ResourceWords["operations"];

export function createOperations(
  target: EditTarget,
  resource: PlainMap,
  operations: Operations,
  isPromotable: boolean,
): void {
  // The list form keeps the order of the command.
  if (target.original === undefined) resource["operations"] = [];
  else if (operations.length > 0 && operations.every(({ name }) => name !== "monitor"))
    writeDefaultMonitors(target, resource, isPromotable);
  for (const each of operations) append(target, resource, each);
}

/** pcs replaces the operation of the same name and role. In a definition, it keeps the options that are not given. */
export function updateOperations(target: EditTarget, id: string, operations: Operations): void {
  const resource = writtenResource(target, id);
  for (const { name } of operations) writeOut(target, id, name);
  if (target.original !== undefined) setOperations(resource, operations);
  else
    for (const { name, options } of operations) {
      const all = listOf(resource["operations"]);
      const old = operationsNamed(resource, name).find(
        (each) => monitoredState(each) === monitoredState(options),
      );
      all.splice(old === undefined ? all.length : all.indexOf(old), 1, { name, ...options });
    }
}

/** `resource op add ID NAME [OPTION=VALUE …]`. A monitor replaces the default one of its role, unless it checks deeper. */
export const addOperations: EditCommand = (target, { words: [id = "", ...rest] }) => {
  const resource = resourceWithOperations(target, id);
  for (const operation of readOperations(rest)) {
    const { name, options } = operation;
    const isImplicit = operationsNamed(resource, name).length === 0;
    writeOut(target, id, name);
    const defaults = isImplicit ? operationsNamed(resource, name) : [];
    const isClash = (each: PlainMap) =>
      name === "monitor" && intervalOf(each) === intervalOf(options);
    const replaced = defaults.find(
      (each) =>
        monitoredState(each) === monitoredState(options) &&
        (options["OCF_CHECK_LEVEL"] === undefined || isClash(each)),
    );
    // The monitors of a resource must differ in their intervals.
    const clash = defaults.find((each) => each !== replaced && isClash(each));
    if (clash !== undefined)
      clash["interval"] = `${Math.max(...defaults.map(intervalOf)) / 1_000 + 1}s`;
    if (replaced === undefined) append(target, resource, operation);
    else setOptions(replaced, name, options);
  }
};

/** `resource op remove ID NAME [OPTION=VALUE …]`, or the id that pcs gives to an operation. */
export const removeOperations: EditCommand = (target, { words }) => {
  const byId = words.length === 1 && /^(.+)-(\w+)-interval-(\w+)$/.exec(words[0]!);
  const [id = "", ...rest] = byId ? [byId[1]!, byId[2]!, `interval=${byId[3]}`] : words;
  const [{ name, options }, other] = readOperations(rest) as [Operations[number], unknown?];
  if (other !== undefined) refuse("name one operation at a time");
  if (!OPERATION_NAMES.includes(name))
    refuse(`${name} is not an operation`, didYouMean(name, OPERATION_NAMES));
  const resource = resourceWithOperations(target, id);
  // The operations of a template or a database would return.
  if (name === "monitor" && resource["agent"] !== undefined) writeOut(target, id, name);
  const named = operationsNamed(resource, name);
  const found = named.filter((each) => hasOptions(each, options));
  if (named.length === 0) target.note(`${id} has no ${name} operation of its own`);
  else if (found.length === 0)
    refuse(
      `no ${name} operation of ${id} has these options`,
      `see: paceline resource config ${id}`,
    );
  const block = resource["operations"];
  const isFound = (each: Plain) => found.includes(mapOf(each));
  if (Array.isArray(block)) resource["operations"] = block.filter((each) => !isFound(each));
  else removeItems(mapOf(block), name, isFound);
};

function hasOptions(operation: PlainMap, wanted: PlainMap): boolean {
  const own: PlainMap = { interval: "0", ...mapOf(operation["params"]), ...operation };
  const normal = (value: Plain | undefined) => parseDuration(String(value)) ?? value;
  return Object.entries(wanted).every(([key, value]) =>
    key === "role"
      ? monitoredState(own) === monitoredState(wanted)
      : normal(own[key]) === normal(value),
  );
}

function intervalOf({ interval = DEFAULT_MONITOR_INTERVAL }: PlainMap): number {
  return parseDuration(String(interval)) ?? 0;
}

export function resourceWithOperations(target: EditTarget, id: string): PlainMap {
  const resource = writtenResource(target, id);
  const [member] = membersOf(resource);
  if (member !== undefined)
    refuse(`${id} has no operations`, `name a resource in it, such as ${member}`);
  return resource;
}

/** For a resource that becomes promotable: the default monitor, once written out, would not watch the promoted role. */
export function monitorBothRoles({ operations }: PlainMap): void {
  if (isPlainMap(operations) && isSame(operations["monitor"], defaultMonitors(false)))
    operations["monitor"] = defaultMonitors(true);
}

function append(
  { original }: EditTarget,
  resource: PlainMap,
  { name, options }: Operations[number],
): void {
  const operation = addOperation(resource, name);
  if (original === undefined) Object.assign(operation, options);
  else setOptions(operation, name, options);
}

/** Prepares an edit of the operations of this name. */
function writeOut(target: EditTarget, id: string, name: string): void {
  const resource = writtenResource(target, id);
  const { resources = [], templates = [] } = target.original?.policy ?? {};
  const primitive = engineOf(Object.keys(resource)) === undefined ? id : `${id}-server`;
  const loaded = resources.flatMap(primitivesIn).find((each) => each.id === primitive);
  const template = templates.find((each) => each.id === loaded?.template);
  if (resource["operations"] === undefined)
    writeImplicit(resource, "monitor", loaded?.operations ?? []);
  for (const from of [loaded, template]) writeImplicit(resource, name, from?.operations ?? []);
}

function writeDefaultMonitors(
  { values }: EditTarget,
  resource: PlainMap,
  promotable: boolean,
): void {
  const template = mapOf(mapOf(values["templates"])[String(resource["template"] ?? "")]);
  // A provider's address always gets its own monitors.
  const hasOwn = String(resource["agent"] ?? template["agent"]).endsWith("provider-address");
  if (hasOwn || template["operations"] !== undefined) return;
  ensureMap(resource, "operations")["monitor"] = defaultMonitors(promotable);
}

/** A resource has these monitors only while it has no `operations`, so an edit must write them out. */
function defaultMonitors(isPromotable: boolean): Plain {
  if (!isPromotable) return { interval: DEFAULT_MONITOR_INTERVAL };
  return [
    { interval: DEFAULT_MONITOR_INTERVAL, role: "Promoted" },
    { interval: DEFAULT_UNPROMOTED_INTERVAL, role: "Unpromoted" },
  ];
}

/** Writes out operations that the resource has implicitly, so that an edit keeps their other options. */
function writeImplicit(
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
function setOperations(resource: PlainMap, operations: Operations): void {
  const used = new Set<PlainMap>();
  for (const { name, options: given } of operations) {
    const candidates = operationsNamed(resource, name).filter(
      (each) => !used.has(each) && monitoredState(each) === monitoredState(given),
    );
    const operation =
      candidates.find((each) => each["interval"] === given["interval"]) ??
      candidates[0] ??
      addOperation(resource, name);
    used.add(operation);
    setOptions(operation, name, given);
  }
}

function setOptions(operation: PlainMap, name: string, given: PlainMap): void {
  // Agents' meta-data calls the check level `depth`, and many guides copy that.
  const { depth, OCF_CHECK_LEVEL = depth === "0" ? undefined : depth, ...options } = given;
  setPairs({ operation }, "operation", options);
  if (OCF_CHECK_LEVEL !== undefined) setPairs(operation, "params", { OCF_CHECK_LEVEL });
  if (name === "monitor") operation["interval"] ??= DEFAULT_MONITOR_INTERVAL;
}

export function monitoredState({ role }: PlainMap): "promoted" | "stopped" | "started" {
  if (/^(promoted|master)$/i.test(String(role))) return "promoted";
  return /^stopped$/i.test(String(role)) ? "stopped" : "started";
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
