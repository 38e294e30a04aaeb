import { isSame } from "../../../config/edit/patch-definition.ts";
import { listOf, mapOf, setPairs } from "../../../config/edit/plain-edits.ts";
import { engineOf } from "../../../config/resources/database-engines.ts";
import { CLONE_META } from "../../../config/values/resource-options.ts";
import type { PlainMap } from "../../../config/write/flow-text.ts";
import { resolvedResources } from "../../../model/definition/resolved-resources.ts";
import { checkPlace, type GroupPlace, joinGroup } from "./container-edits.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { givenOptions } from "./given-options.ts";
import { createOperations, resourceWithOperations, updateOperations } from "./operation-edits.ts";
import { refuse } from "./pcs-arguments.ts";
import { type ResourceWords, readResourceWords } from "./resource-words.ts";
import { addResource, parentOf, requireFreeIds, writtenResource } from "./written-resources.ts";

/** `resource create ID AGENT …`. */
export const createResource: EditCommand = (
  target,
  { words: [id = "", agent = "", ...rest], options },
) => {
  if (/^([\w.-]+=|$)/.test(agent))
    refuse(`the agent of ${id} is missing`, "paceline agent list shows the agents");
  // The CLI always behaves like `pcs --future`.
  const words = readResourceWords(rest, target.original !== undefined || options.has("future"));
  const { clone, operations } = words;
  const place: GroupPlace = { ...words.place, ...Object.fromEntries(options) };
  if (clone !== undefined && place.group !== undefined)
    refuse(`a clone cannot be in a group: remove --group, or clone ${place.group}`);
  const cloneId = clone && (clone.id ?? `${id}-${clone.suffix}`);
  requireFreeIds(target, id, ...(cloneId === undefined ? [] : [cloneId]));
  checkPlace(target, [id], place);
  const resource: PlainMap = agent.startsWith("@")
    ? { template: agent.slice(1) }
    : { agent: target.agentName(agent) };
  // With `--master`, guides for pcs 0.9 write the options of the clone after any `meta`.
  const isMaster = clone?.suffix === "master";
  setSettings(resource, isMaster ? { ...words, meta: {} } : words);
  const isPromoted =
    (clone !== undefined && givenOptions(clone.meta, target.original).value("promotable")) ||
    isPromotable(target, place.group);
  createOperations(target, resource, operations, isPromoted);
  addResource(target, id, resource);
  const outer = cloneId === undefined ? resource : addResource(target, cloneId, { clone: id });
  setPairs(outer, "meta", { ...clone?.meta, ...(isMaster && words.meta) }, CLONE_META);
  if (options.has("disabled")) setPairs(outer, "meta", { "target-role": "Stopped" });
  joinGroup(target, [id], place);
};

/** `resource update ID …`. Settings that are not given keep their values. */
export const updateResource: EditCommand = (target, { words: [id = "", ...rest] }) => {
  const resource = writtenResource(target, id);
  const words = readResourceWords(rest);
  if (words.clone !== undefined || Object.keys(words.place).length > 0) {
    refuse(
      "update cannot move a resource into a group or clone",
      "use paceline resource group add, clone or promotable",
    );
  }
  if (words.operations.length > 0) resourceWithOperations(target, id);
  // pcs takes the options of a clone without the word `meta`.
  const isClone = resource["clone"] !== undefined && !rest.includes("params");
  const engine = engineOf(Object.keys(resource));
  const isDatabase = engine !== undefined;
  if (isClone) setPairs(resource, "meta", words.params, CLONE_META);
  if (isDatabase) setPairs(resource, engine.name, words.params);
  setSettings(resource, isClone || isDatabase ? { ...words, params: {} } : words);
  updateOperations(target, id, words.operations);
};

/** Sets a meta attribute of the resources that `reach` finds for each name. An empty value removes it. */
export function setMeta(
  name: string,
  value: string,
  reach: (values: PlainMap, id: string) => string[],
): EditCommand {
  return (target, { words }) => {
    for (const id of words) writtenResource(target, id);
    for (const id of words.flatMap((each) => reach(target.values, each))) {
      const resource = writtenResource(target, id);
      setPairs(resource, "meta", { [name]: value });
      if (isSame(resource["meta"], {})) delete resource["meta"];
    }
  };
}

/** pcs enables a clone together with its child. A disabled member of a group stays disabled. */
export function withCloneOrChild(values: PlainMap, id: string): string[] {
  const other = parentOf(values, id, "clone") ?? mapOf(mapOf(values["resources"])[id])["clone"];
  return [id, ...listOf(other).map(String)];
}

function setSettings(resource: PlainMap, words: ResourceWords): void {
  if (words.description !== undefined) resource["description"] = words.description;
  setPairs(resource, "params", words.params);
  setPairs(resource, "meta", words.meta, CLONE_META);
  setPairs(resource, "utilization", words.utilization);
}

function isPromotable({ original }: EditTarget, id: string | undefined): boolean {
  return (
    original !== undefined &&
    resolvedResources(original.policy).get(id ?? "")?.isPromotable === true
  );
}
