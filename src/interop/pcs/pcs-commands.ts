import type { XmlElement } from "../../core/xml/xml-element.ts";
import { element } from "../cib/cib-builder.ts";
import {
  isPair,
  type PcsArguments,
  PcsCommandError,
  pairsOf,
  readArguments,
  refuse,
} from "./pcs-arguments.ts";
import { PcsClusterState, type PcsCommands } from "./pcs-cluster-state.ts";
import {
  colocationCommand,
  locationCommand,
  orderCommand,
  setCommand,
  ticketCommand,
} from "./pcs-constraint-commands.ts";
import { operationsOf } from "./pcs-resource-commands.ts";
import { readPcsScript, type ScriptCommand } from "./pcs-script.ts";

type Handler = (state: PcsClusterState, command: PcsArguments) => unknown;

/** Commands that only show something, or that leave the configuration as it is. */
const WITHOUT_EFFECT = [
  /^(|\S+|config (show|backup|export)\b.*|(status|host|pcsd|client|help) .*)$/,
  /^cluster (auth|start|stop|enable|disable|cib|cib-push|cib-upgrade|push|sync|verify|reload|unstandby)\b/,
  /^\S+ ((location|order|colocation|ticket|level|group|defaults|op defaults|sbd) )?(show|config(?! update| uuid)|list|status|describe|ref)( |$)/,
  /^(resource|stonith) (cleanup|refresh|restart|clear|failcount|agents|standards|providers|debug-\w+|fence|history)\b/,
  /^(constraint \w+|stonith level|node (attribute|utilization|unstandby.*))$/,
];

const DEFINING = /^pcs (resource|stonith|constraint|property|tag)\b/;

const CONVERTED_OPTIONS = /^(group|before|after|disabled|name|node)$/;

const DEFAULT_OPERATIONS =
  "pcs adds operations from the agents' meta-data; here a missing monitor runs every 10s (60s without an OCF agent), and a default timeout overrides the agents' own";

/** Converts pcs command lines (0.9 to 0.12) to the CIB that they would build. */
export function readPcsCommands(text: string): PcsCommands {
  const state = new PcsClusterState(text);
  for (const command of readPcsScript(text, state.builder)) {
    apply(state, command);
  }
  const built = state.build();
  return { ...built, notes: [...new Set(built.notes), DEFAULT_OPERATIONS] };
}

function apply(
  state: PcsClusterState,
  { offset, unknown, isConditional, ...written }: ScriptCommand,
): void {
  const { words, options } = readArguments(written.words, offset);
  const isQuery = WITHOUT_EFFECT.some((pattern) => pattern.test(words.join(" ")));
  if (isQuery || options.has("help") || options.has("h")) return;
  const title = ["pcs", ...words.slice(0, 3).filter((word) => !isPair(word))].join(" ");
  const note = (text: string) => state.builder.note(offset, text);
  // Most commands for resources exist for fence devices too.
  const names = [3, 2].flatMap((length) => {
    const name = words.slice(0, length).join(" ");
    return [name, name.replace(/^stonith/, "resource")];
  });
  try {
    const name =
      names.find((each) => Object.hasOwn(HANDLERS, each)) ??
      refuse("this command is not converted");
    if (unknown !== undefined) {
      refuse(`replace ${unknown} with literal text; commands are never executed`);
    }
    // Scripts often have a branch that removes what the other branches create.
    if (isConditional && / (delete|remove|ungroup|disable|unset)$/.test(name)) {
      refuse("it is inside a condition, loop or function");
    }
    HANDLERS[name]!(state, { words: words.slice(name.split(" ").length), options, offset });
  } catch (error) {
    if (!(error instanceof PcsCommandError)) throw error;
    // The old cluster had fencing, so the definition must not be valid without it.
    if (/^pcs stonith (create|sbd)/.test(title)) state.properties["stonith-enabled"] ??= "true";
    const kind = DEFINING.test(title) ? "lose" : "note";
    state.builder[kind](offset, `${title} is left out: ${error.message}`);
    return;
  }
  if (/^resource create .* (clone|promotable) (\S+ )*meta /.test(words.join(" "))) {
    note(
      `the last meta of ${words[2]} applies to its clone; before 0.12, pcs gave it to the primitive`,
    );
  }
  if (isConditional) note(`${title} is inside a condition, loop or function, and is imported once`);
  for (const option of options.keys()) {
    if (!CONVERTED_OPTIONS.test(option)) note(`--${option} of ${title} is left out`);
  }
}

function constraints(read: (command: PcsArguments) => readonly XmlElement[]): Handler {
  return (state, command) => state.addConstraints(read(command));
}

/** An empty value removes the attribute, also from the resource's clone and members. */
function setMeta(name: string, value: string): Handler {
  return ({ resources }, { words }) => {
    const all = words.flatMap((id) => (value === "" ? resources.family(id) : resources.get(id)));
    for (const { meta } of all) meta[name] = value;
  };
}

function setDefaults(section: "rsc_defaults" | "op_defaults"): Handler {
  return ({ defaults }, { words }) => {
    const isSet = words[0] === "set" && words[1] === "create" && !words.includes("rule");
    if (words[0] === "set" && !isSet) refuse("write this set of defaults under `defaults:`");
    const start = isSet ? words.indexOf("meta") + 1 : Number(words[0] === "update");
    Object.assign(defaults[section], pairsOf(words.slice(start)));
  };
}

const deleteResources: Handler = (state, { words, offset }) => {
  const all = words.map((id) => state.resources.get(id));
  for (const each of all) state.removing(() => state.resources.delete(each));
  state.builder.note(offset, `this command deletes ${words.join(", ")}`);
};

const ungroup: Handler = (state, { words: [id, ...names] }) => {
  const { members } = state.resources.get(id);
  const chosen = members.filter((each) => names.length === 0 || names.includes(each.id));
  state.removing(() => state.resources.release(chosen));
};

const removeOperation: Handler = ({ resources }, { words: [id, ...rest] }) => {
  const resource = resources.get(id);
  const wanted = Object.entries(operationsOf(rest)[0]!);
  resource.operations = resource.operations.filter((each) =>
    wanted.some(([name, value]) => each[name] !== value),
  );
};

const removeConstraints: Handler = (state, { words }) => {
  const missing = words.find((id) => !state.constraints.has(id));
  if (missing !== undefined) refuse(`no earlier command creates the constraint ${missing}`);
  for (const id of words) state.constraints.delete(id);
};

const addLevel: Handler = ({ builder }, { words: [index, written = "", ...devices], offset }) => {
  const [, kind, target = written] = /^(node|regexp|attrib)%(.*)$/.exec(written) ?? [];
  const [name, value] = target.split("=");
  const byName = kind === "regexp" ? { "target-pattern": target } : { target };
  const fields = kind === "attrib" ? { "target-attribute": name, "target-value": value } : byName;
  const id = `fencing-${builder.of("fencing-topology").length + 1}`;
  builder.add(
    "fencing-topology",
    element("fencing-level", offset, { id, index, devices: devices.join(","), ...fields }),
  );
};

const setProperties: Handler = (state, { words, options }) => {
  const node = options.get("node");
  Object.assign(
    node === undefined ? state.properties : state.node(node).attributes,
    pairsOf(words),
  );
};

const HANDLERS: Readonly<Record<string, Handler>> = {
  "cluster setup": (state, command) => state.setup(command),
  "cluster node add": (state, { words }) => state.addNodes(words),
  "node attribute": (state, { words: [name = "", ...rest] }) =>
    Object.assign(state.node(name).attributes, pairsOf(rest)),
  "node utilization": (state, { words: [name = "", ...rest] }) =>
    Object.assign(state.node(name).utilization, pairsOf(rest)),
  "property set": setProperties,
  "property unset": (state, command) =>
    setProperties(state, { ...command, words: command.words.map((name) => `${name}=`) }),
  "stonith create": ({ resources }, command) => resources.create(command, true),
  "stonith level add": addLevel,
  "resource create": ({ resources }, command) => resources.create(command, false),
  "resource update": ({ resources }, { words }) => resources.update(words),
  "resource meta": ({ resources }, { words: [id, ...rest] }) =>
    Object.assign(resources.get(id).meta, pairsOf(rest)),
  "resource utilization": ({ resources }, { words: [id, ...rest] }) =>
    Object.assign(resources.get(id).utilization, pairsOf(rest)),
  "resource clone": ({ resources }, { words }) => resources.clone(words, "clone"),
  "resource promotable": ({ resources }, { words }) => resources.clone(words, "promotable"),
  "resource master": ({ resources }, { words }) => resources.clone(words, "master"),
  "resource group add": ({ resources }, command) => resources.group(command),
  "resource group remove": ungroup,
  "resource group delete": ungroup,
  "resource ungroup": ungroup,
  "resource delete": deleteResources,
  "resource remove": deleteResources,
  "resource disable": setMeta("target-role", "Stopped"),
  "resource enable": setMeta("target-role", ""),
  "resource unmanage": setMeta("is-managed", "false"),
  "resource manage": setMeta("is-managed", ""),
  "resource op add": ({ resources }, { words: [id, ...rest] }) =>
    resources.get(id).operations.push(...operationsOf(rest)),
  "resource op remove": removeOperation,
  "resource op delete": removeOperation,
  "resource defaults": setDefaults("rsc_defaults"),
  "resource op defaults": setDefaults("op_defaults"),
  "constraint location": constraints(locationCommand),
  "constraint order": constraints(orderCommand),
  "constraint colocation add": constraints(colocationCommand),
  "constraint ticket add": constraints(ticketCommand),
  "constraint order set": constraints((command) => setCommand(command, "order")),
  "constraint colocation set": constraints((command) => setCommand(command, "colocation")),
  "constraint ticket set": constraints((command) => setCommand(command, "ticket")),
  "constraint remove": removeConstraints,
  "constraint delete": removeConstraints,
  "constraint location remove": removeConstraints,
  "constraint location delete": removeConstraints,
};
