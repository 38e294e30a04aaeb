import { notEditable } from "../../config/edit/edit-error.ts";
import { isSame } from "../../config/edit/patch-definition.ts";
import {
  listOf,
  mapOf,
  removeConstraints,
  removeItems,
  setPairs,
} from "../../config/edit/plain-edits.ts";
import { engineOf, NODE_LISTS, paramName } from "../../config/resources/database-engines.ts";
import { CLUSTER_OPTIONS } from "../../config/values/cluster-options.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../config/write/flow-text.ts";
import { longForm, nodesWith } from "../../interop/pcs/interpreter/option-edits.ts";
import { nodesAt, siteOf, sitesOf } from "../../model/definition/node-sites.ts";
import { CliError, usageError } from "../common/cli-error.ts";
import type { DefinitionDraft } from "./definition-draft.ts";

/** Adds a node, by default with its name as its address. The same node may be added again, for a new join file. */
export function addNode(
  { values, original }: DefinitionDraft,
  name: string,
  addresses: string[],
  role: "full" | "witness",
  site?: string,
): void {
  const nodes = mapOf(values["nodes"]);
  const known = nodes[name];
  if (known !== undefined) {
    const entry = longForm(known);
    const isSameNode =
      isSame(listOf(entry["addresses"]), addresses) && (entry["role"] ?? "full") === role;
    if ((addresses.length === 0 || isSameNode) && (site ?? entry["site"]) === entry["site"]) return;
    throw new CliError(
      "ALREADY_EXISTS",
      `node ${name} already exists, with other settings`,
      "see: paceline config show",
    );
  }
  const sites = sitesOf(original.nodes);
  if (site === undefined && sites.length > 0)
    throw usageError(
      `node ${name} needs a site`,
      `add --site NAME; the sites are ${sites.join(", ")}`,
    );
  nodes[name] = {
    addresses: addresses.length > 0 ? addresses : [name],
    ...(role === "witness" && { role }),
    ...(site !== undefined && { site }),
  };
  if (original.quorum.twoNode) delete mapOf(values["quorum"])["two-node"];
  adjustExpectedVotes(values, 1);
}

/** Removes a node, and the settings that name it. */
export function removeNode(draft: DefinitionDraft, name: string): void {
  const { values, original } = draft;
  const isNode = (item: Plain | undefined) => item === name;
  delete nodesWith(values, name)[name];
  const site = siteOf(original.nodes, name);
  const isLastOfSite = site !== undefined && nodesAt(original.nodes, site).length === 1;
  for (const [id, each] of Object.entries(mapOf(values["resources"]))) {
    removeItems(mapOf(each), "prefer", (item) => isNode(item) || (isLastOfSite && item === site));
    removeDataNode(id, mapOf(each), name);
  }
  removeConstraints(values, "location", (each) => isNode(each["node"]));
  const tags = mapOf(values["tags"]);
  for (const tag of Object.keys(tags)) removeItems(tags, tag, isNode);
  const quorum = mapOf(values["quorum"]);
  if (removeItems(quorum, "auto-tie-breaker-node", isNode)) quorum["auto-tie-breaker"] ??= "true";
  const votes = original.nodes.find((each) => each.name === name)?.votes ?? 0;
  if (original.quorum.twoNode && votes > 0) delete quorum["two-node"];
  adjustExpectedVotes(values, -votes);
  const { devices, topology } = mapOf(values["fencing"]);
  delete mapOf(topology)[name];
  for (const [id, device] of Object.entries(mapOf(devices))) {
    // A device without targets would apply to all nodes.
    if (removeTarget(mapOf(device), name)) delete mapOf(devices)[id];
  }
  // Fencing is on by default only while there are devices, and must not turn off unnoticed.
  if (
    original.choices.fencingEnabled &&
    original.fencing.devices.length > 0 &&
    isSame(devices, {})
  ) {
    setPairs(values, "properties", { "fencing-enabled": "true" }, CLUSTER_OPTIONS);
  }
}

/** Removes a node from the settings of a database that name nodes. Each is a list or one string. */
function removeDataNode(id: string, resource: PlainMap, name: string): void {
  const short = engineOf(Object.keys(resource));
  const long = engineOf([String(resource["agent"]).replace(/^ocf:paceline:/, "")]);
  if (short === undefined && long === undefined) return;
  const settings = mapOf(resource[short?.name ?? "params"]);
  for (const key of short === undefined ? NODE_LISTS.map(paramName) : NODE_LISTS) {
    const names = listOf(settings[key]).flatMap((each) => String(each).match(/[^\s,]+/g) ?? []);
    if (!names.includes(name)) continue;
    const kept = names.filter((each) => each !== name);
    if (kept.length > 0) settings[key] = Array.isArray(settings[key]) ? kept : kept.join(" ");
    // Without the setting, all other nodes would become data nodes.
    else if (key === "nodes") throw notEditable(`${name} is the only data node of ${id}`);
    else delete settings[key];
  }
}

/** Returns true if the node was the device's only target. */
function removeTarget(device: PlainMap, name: string): boolean {
  const options = mapOf(device["options"]);
  if (removeKey(mapOf(options["delay-base"]), name)) delete options["delay-base"];
  const { targets } = device;
  return isPlainMap(targets)
    ? removeKey(targets, name)
    : removeItems(device, "targets", (each) => each === name);
}

/** Returns true if it was the only key. */
function removeKey(map: PlainMap, key: string): boolean {
  return map[key] !== undefined && delete map[key] && Object.keys(map).length === 0;
}

function adjustExpectedVotes(values: PlainMap, change: number): void {
  const quorum = mapOf(values["quorum"]);
  const votes = quorum["expected-votes"];
  if (votes !== undefined) quorum["expected-votes"] = String(Number(votes) + change);
}
