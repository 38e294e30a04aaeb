import { EditError } from "../../../config/edit/edit-error.ts";
import { listOf, mapOf, setPairs } from "../../../config/edit/plain-edits.ts";
import { CLUSTER_OPTIONS } from "../../../config/values/cluster-options.ts";
import { isOption } from "../../../config/values/option-table.ts";
import { OPERATION_OPTIONS, RESOURCE_DEFAULTS } from "../../../config/values/resource-options.ts";
import { isPlainMap, type Plain, type PlainMap } from "../../../config/write/flow-text.ts";
import { didYouMean } from "../../../core/suggestion.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { isPair, pairsOf, refuse } from "./pcs-arguments.ts";

/** `property set NAME=VALUE …`. With `--node`, pcs 0.9 sets node attributes. */
export const setProperties: EditCommand = (target, { words, options }) => {
  const pairs = pairsOf(words);
  const node = options.get("node");
  // The loader checks the other names.
  if (target.original !== undefined)
    checkPropertyNames(Object.keys(pairs).filter((name) => pairs[name] === ""));
  if (node === undefined) setPairs(target.values, "properties", pairs, CLUSTER_OPTIONS);
  else setOnNode(target, node, "attributes", pairs);
};

export function checkPropertyNames(names: readonly string[]): void {
  const name = names.find((each) => !isOption(CLUSTER_OPTIONS, each));
  if (name === undefined) return;
  refuse(`${name} is not a cluster option`, didYouMean(name, Object.keys(CLUSTER_OPTIONS.kinds)));
}

/** `defaults [update] NAME=VALUE …`, or `defaults set create … meta NAME=VALUE …` without a rule. */
export function setDefaults(key: "resource" | "operation"): EditCommand {
  return ({ values, original }, { words }) => {
    const isSet = words[0] === "set" && words[1] === "create" && !words.includes("rule");
    if (words[0] === "set" && !isSet)
      refuse("write this set of defaults under `defaults:`", "use paceline config edit");
    const pairs = pairsOf(
      words.slice(isSet ? words.indexOf("meta") + 1 : Number(words[0] === "update")),
    );
    const section = mapOf(values["defaults"]);
    // In Pacemaker, the scores of the sets and their order decide.
    const known = Object.keys(pairs).find((name) => Object.hasOwn(mapOf(section[key]), name));
    if (isSet && original === undefined && known !== undefined)
      refuse(`an earlier set of defaults has ${known} too`);
    setPairs(section, key, pairs, key === "resource" ? RESOURCE_DEFAULTS : OPERATION_OPTIONS);
    if (section[key] !== undefined) values["defaults"] = section;
  };
}

/** `NODE NAME=VALUE …`, or crmsh's `NODE set NAME VALUE` and `NODE delete NAME`. */
export function setNodeValues(key: "attributes" | "utilization"): EditCommand {
  return (target, { words: [node = "", ...args] }) => {
    if (isPair(node)) refuse("the node is missing", "write the node before NAME=VALUE");
    const [verb, name = "", value] = args;
    let assignments = verb === "set" ? args.slice(1) : args;
    if (verb === "delete") assignments = emptied(args.slice(1));
    else if (verb === "set" && args.length === 3 && !isPair(name))
      assignments = [`${name}=${value}`];
    if (verb !== undefined && assignments.length === 0)
      refuse(`${verb} needs the name of an attribute`);
    setOnNode(target, node, key, pairsOf(assignments));
  };
}

/** The assignments that remove these names. */
export function emptied(names: readonly string[]): string[] {
  return names.map((name) => `${name.split("=")[0]}=`);
}

function setOnNode(target: EditTarget, name: string, key: string, pairs: PlainMap): void {
  target.onNode?.(name);
  const nodes = nodesWith(target.values, name);
  const entry = longForm(nodes[name]!);
  setPairs(entry, key, pairs);
  if (entry[key] !== undefined) nodes[name] = entry;
}

export function longForm(node: Plain): PlainMap {
  return isPlainMap(node) ? node : { addresses: listOf(node) };
}

/** The section `nodes`, which must contain this node. */
export function nodesWith(values: PlainMap, name: string): PlainMap {
  const nodes = mapOf(values["nodes"]);
  if (nodes[name] !== undefined) return nodes;
  throw new EditError(
    "UNKNOWN_NODE",
    `there is no node ${name}`,
    didYouMean(name, Object.keys(nodes)),
  );
}
