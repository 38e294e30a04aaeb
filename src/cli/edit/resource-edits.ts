import { promotableIds } from "../../config/checks/resource-checks.ts";
import { engineOf } from "../../config/resources/database-engines.ts";
import { BUILTIN_AGENTS } from "../../config/values/agent-name-reader.ts";
import { CLONE_META } from "../../config/values/resource-options.ts";
import type { PlainMap } from "../../config/write/flow-text.ts";
import { didYouMean } from "../../core/suggestion.ts";
import { isTrue } from "../../core/written-boolean.ts";
import { installedNames } from "../../io/executor/agent-presence.ts";
import { primitivesIn } from "../../model/definition/policy-definition.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import {
  type DefinitionDraft,
  ensureMap,
  listOf,
  mapOf,
  notEditable,
  setPairs,
} from "./definition-draft.ts";
import { defaultMonitors, setOperations, writeImplicit } from "./operation-edits.ts";
import { type ResourceWords, readResourceWords } from "./resource-words.ts";

export interface CreateOptions {
  readonly group?: string;
  readonly before?: string;
  readonly after?: string;
  readonly disabled?: boolean;
}

/** `resource create ID AGENT …`. */
export function createResource(
  draft: DefinitionDraft,
  [id = "", agent = "", ...rest]: readonly string[],
  options: CreateOptions,
): void {
  if (/^[\w.-]+=/.test(agent))
    throw usageError(`the agent of ${id} is missing`, "paceline agent list shows the agents");
  const words = readResourceWords(rest);
  const { clone, operations } = words;
  const place = { ...words.place, ...options };
  if (clone !== undefined && place.group !== undefined) {
    throw usageError("a resource cannot be both a clone and a member of a group");
  }
  const resource: PlainMap = agent.startsWith("@")
    ? { template: agent.slice(1) }
    : { agent: fullAgentName(agent) };
  addResource(draft, id, resource);
  setSettings(resource, words);
  if (operations.length > 0 && operations.every(({ name }) => name !== "monitor")) {
    const isPromoted =
      isTrue(clone?.meta["promotable"]?.toString()) || isPromotable(draft, place.group);
    writeDefaultMonitors(draft, resource, isPromoted);
  }
  setOperations(resource, operations);
  const outer = clone === undefined ? resource : { clone: id };
  if (clone !== undefined) {
    setPairs(outer, "meta", clone.meta, CLONE_META);
    addResource(draft, clone.id ?? `${id}-${clone.suffix}`, outer);
  }
  if (options.disabled === true) setPairs(outer, "meta", { "target-role": "Stopped" });
  joinGroup(draft, id, place);
}

/** `resource update ID …`. Settings that are not given keep their values. */
export function updateResource(
  draft: DefinitionDraft,
  [id = "", ...rest]: readonly string[],
): void {
  const resource = writtenResource(draft, id);
  const words = readResourceWords(rest);
  if (words.clone !== undefined || Object.keys(words.place).length > 0) {
    throw usageError(
      "update cannot move a resource into a group or clone",
      "use paceline config edit",
    );
  }
  // pcs takes the options of a clone without the word `meta`.
  const isClone = resource["clone"] !== undefined && !rest.includes("params");
  const engine = engineOf(Object.keys(resource));
  const isDatabase = engine !== undefined;
  if (isClone) setPairs(resource, "meta", words.params, CLONE_META);
  if (isDatabase) setPairs(resource, engine.name, words.params);
  setSettings(resource, isClone || isDatabase ? { ...words, params: {} } : words);
  const { resources, templates } = draft.original.policy;
  const loaded = resources
    .flatMap(primitivesIn)
    .find((each) => each.id === (isDatabase ? `${id}-server` : id));
  const template = templates.find((each) => each.id === loaded?.template);
  for (const { name } of words.operations) {
    if (resource["operations"] === undefined)
      writeImplicit(resource, "monitor", loaded?.operations ?? []);
    for (const from of [loaded, template]) writeImplicit(resource, name, from?.operations ?? []);
  }
  setOperations(resource, words.operations);
}

/** The entry of a resource under `resources`. */
export function writtenResource({ values, original }: DefinitionDraft, id: string): PlainMap {
  const resources = mapOf(values["resources"]);
  if (resources[id] !== undefined) return mapOf(resources[id]);
  if (
    original.policy.resources
      .flatMap((each) => [each, ...primitivesIn(each)])
      .some((each) => each.id === id)
  ) {
    throw notEditable(`${id} is generated from another entry of the definition`);
  }
  throw new CliError(
    "UNKNOWN_RESOURCE",
    `there is no resource ${id}`,
    didYouMean(id, Object.keys(resources)),
  );
}

function addResource({ values }: DefinitionDraft, id: string, entry: PlainMap): void {
  const resources = ensureMap(values, "resources");
  if (resources[id] !== undefined) {
    throw new CliError(
      "ALREADY_EXISTS",
      `resource ${id} already exists`,
      `to change it: paceline resource update ${id} …`,
    );
  }
  resources[id] = entry;
}

function setSettings(resource: PlainMap, words: ResourceWords): void {
  if (words.description !== undefined) resource["description"] = words.description;
  setPairs(resource, "params", words.params);
  setPairs(resource, "meta", words.meta, CLONE_META);
  setPairs(resource, "utilization", words.utilization);
}

function writeDefaultMonitors(
  { values }: DefinitionDraft,
  resource: PlainMap,
  promotable: boolean,
): void {
  const template = mapOf(mapOf(values["templates"])[String(resource["template"] ?? "")]);
  // A provider's address always gets its own monitors.
  const hasOwn = String(resource["agent"] ?? template["agent"]).endsWith("provider-address");
  if (hasOwn || template["operations"] !== undefined) return;
  ensureMap(resource, "operations")["monitor"] = defaultMonitors(promotable);
}

function isPromotable({ original }: DefinitionDraft, id: string | undefined): boolean {
  return id !== undefined && promotableIds(original.policy.resources).has(id);
}

function joinGroup(
  draft: DefinitionDraft,
  id: string,
  { group, before, after }: CreateOptions,
): void {
  const neighbour = before ?? after;
  if (neighbour !== undefined && (group === undefined || (before && after))) {
    throw usageError("give either --before or --after, together with --group");
  }
  if (group === undefined) return;
  const resources = ensureMap(draft.values, "resources");
  resources[group] ??= { group: [] };
  const entry = mapOf(resources[group]);
  if (entry["group"] === undefined) throw usageError(`${group} is not a group`);
  const members = listOf(entry["group"]);
  const at = neighbour === undefined ? members.length : members.indexOf(neighbour);
  if (at < 0) throw usageError(`${neighbour} is not a member of ${group}`);
  entry["group"] = members.toSpliced(after === undefined ? at : at + 1, 0, id);
}

/** Finds an installed agent by its type alone, as pcs does. Like crmsh, it prefers the provider heartbeat. */
function fullAgentName(name: string): string {
  if (name.includes(":") || BUILTIN_AGENTS.includes(name)) return name;
  const found = installedNames().filter((each) =>
    each.toLowerCase().endsWith(`:${name.toLowerCase()}`),
  );
  const usual = found.find((each) => each.startsWith("ocf:heartbeat:"));
  if (usual !== undefined || found.length < 2) return usual ?? found[0] ?? name;
  throw usageError(`several agents are named ${name}`, `write one of ${found.join(", ")}`);
}
