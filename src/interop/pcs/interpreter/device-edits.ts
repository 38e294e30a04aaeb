import { EditError } from "../../../config/edit/edit-error.ts";
import { ensureMap, listOf, mapOf, setPairs } from "../../../config/edit/plain-edits.ts";
import { CLUSTER_OPTIONS } from "../../../config/values/cluster-options.ts";
import { DEVICE_OPTIONS, IPMI_PARAMS } from "../../../config/values/fencing-options.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../../config/write/flow-text.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import { parseHostMap } from "../../../model/definition/host-map.ts";
import { nodeNamed, withPlugs } from "../../convert/imported-plugs.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { givenOptions } from "./given-options.ts";
import { removeFromLevels } from "./level-edits.ts";
import { nodesWith } from "./option-edits.ts";
import { isPair, refuse, type Values } from "./pcs-arguments.ts";
import { type ResourceWords, readResourceWords } from "./resource-words.ts";
import { devicesOf } from "./written-resources.ts";

/* For pcs a fence device is a resource. A definition has it under `fencing`. */

export function writtenDevice(values: PlainMap, id: string): PlainMap {
  const devices = devicesOf(values);
  if (devices[id] !== undefined) return mapOf(devices[id]);
  throw new EditError(
    "UNKNOWN_DEVICE",
    `there is no fence device ${id}`,
    didYouMean(id, Object.keys(devices)),
  );
}

/** `stonith create ID AGENT …`. */
export const createDevice: EditCommand = (target, { words: [id = "", agent = "", ...rest] }) => {
  if (isPair(agent))
    refuse(`the agent of ${id} is missing`, "paceline stonith list shows the agents");
  const devices = ensureMap(ensureMap(target.values, "fencing"), "devices");
  if (devices[id] !== undefined)
    throw new EditError(
      "ALREADY_EXISTS",
      `fence device ${id} already exists`,
      `to change it: paceline stonith update ${id} …`,
    );
  devices[id] = { agent: agent.replace(/^stonith:/, "") };
  setDevice(target, id, readResourceWords(rest));
};

/** `stonith update ID …`. */
export const updateDevice: EditCommand = (target, { words: [id = "", ...rest] }) =>
  setDevice(target, id, readResourceWords(rest));

/** `stonith delete ID …`. */
export const deleteDevices: EditCommand = (target, { words }) => {
  const { values, original } = target;
  for (const id of words) writtenDevice(values, id);
  removeFromLevels(target, new Set(words));
  for (const id of words) delete devicesOf(values)[id];
  // Fencing is on by default only while there is a device, and must not end unnoticed.
  if (original?.choices.fencingEnabled && Object.keys(devicesOf(values)).length === 0)
    setPairs(values, "properties", { "fencing-enabled": "true" }, CLUSTER_OPTIONS);
};

function setDevice(target: EditTarget, id: string, words: ResourceWords): void {
  const device = writtenDevice(target.values, id);
  const { pcmk_host_list: list, pcmk_host_map: map, ...params } = words.params as Values;
  const { provides, ...meta } = words.meta;
  if (givenOptions(meta).value("target-role") === "Stopped")
    refuse("a fence device cannot be disabled", `to remove it: paceline stonith delete ${id}`);
  const ignored = Object.keys({
    ...meta,
    ...words.utilization,
    ...words.place,
    ...(words.clone && { clone: "" }),
  });
  const setOption = (name: string, value: Plain) =>
    setPairs(device, "options", { [name]: value }, DEVICE_OPTIONS);
  if ((list ?? map) === undefined) checkNewPlug(target, device, params);
  else setTargets(target, device, list, map);
  for (const [name, value] of Object.entries(params)) {
    if (/^pcmk_monitor_(action|retries)$/.test(name)) ignored.push(name);
    else if (/^(pcmk_.*|action|stonith-timeout)$/.test(name)) setOption(name, value);
    else
      setPairs(
        device,
        "params",
        { [name]: value },
        device["agent"] === "ipmi" ? IPMI_PARAMS : undefined,
      );
  }
  if (provides !== undefined) setOption("provides", provides);
  for (const {
    name,
    options: { interval, ...others },
  } of words.operations) {
    if (name === "monitor" && interval !== undefined) setOption("check-interval", interval);
    ignored.push(...Object.keys(others).map((option) => `${option} of ${name}`));
  }
  if (Object.keys(words.params).length > 0) statePlugs(target, id, device);
  if (ignored.length > 0)
    target.note(`without effect, because a fence device is not a resource: ${ignored.join(", ")}`);
}

/** A device may have its target from its former plug, and would then switch the wrong machine. */
function checkNewPlug(
  { values }: EditTarget,
  device: PlainMap,
  { port = "", plug = port }: Values,
): void {
  const nodes = new Set(Object.keys(mapOf(values["nodes"])));
  const node = nodeNamed(plug, nodes);
  const [target] = listOf(device["targets"]);
  if (nodes.has(node) && typeof target === "string" && target !== node)
    refuse(`the device fences ${target}, but its new plug is ${node}`, "also give pcmk_host_list");
}

/** As in Pacemaker, the targets are the nodes of the host list and those of the host map. */
function setTargets(
  { values }: EditTarget,
  device: PlainMap,
  list: string | undefined,
  map: string | undefined,
): void {
  const nodes = new Set(Object.keys(mapOf(values["nodes"])));
  const old = device["targets"];
  const plugs =
    map === undefined ? Object.entries(mapOf(old)).filter(([node, plug]) => node !== plug) : [];
  const kept = isPlainMap(old) ? Object.keys(map === "" ? old : {}) : listOf(old).map(String);
  const listed =
    list === undefined
      ? kept
      : (list.match(/[^\s,;]+/g) ?? []).map((name) => nodeNamed(name, nodes));
  if (plugs.length > 0)
    device["targets"] = Object.fromEntries([...listed.map((node) => [node, node]), ...plugs]);
  else if (listed.length > 0) device["targets"] = listed;
  else delete device["targets"];
  if (map === undefined) return;
  for (const { node } of parseHostMap(map)) nodesWith(values, nodeNamed(node, nodes));
  setPairs(device, "options", { "host-map": map }, DEVICE_OPTIONS);
}

/** Writes each node's plug as an import does. The loader reports those that remain unclear. */
function statePlugs({ values }: EditTarget, name: string, device: PlainMap): void {
  const hasMap = mapOf(device["options"])["host-map"] !== undefined;
  if (isPlainMap(device["targets"]) || !(hasMap || String(device["agent"]).startsWith("fence_")))
    return;
  const pairs = (key: string) => new Map(Object.entries(mapOf(device[key]) as Values));
  const written = {
    name,
    agent: String(device["agent"]),
    targets: listOf(device["targets"]).map(String),
    params: pairs("params"),
    options: pairs("options"),
  };
  const stated = withPlugs(written, new Set(Object.keys(mapOf(values["nodes"]))), () => undefined);
  if (stated.plugs !== undefined) device["targets"] = Object.fromEntries(stated.plugs);
  else if (stated.targets.length > written.targets.length) device["targets"] = [...stated.targets];
  for (const key of ["params", "options"] as const) {
    if (stated[key].size === 0) delete device[key];
    else device[key] = Object.fromEntries(stated[key]);
  }
}
