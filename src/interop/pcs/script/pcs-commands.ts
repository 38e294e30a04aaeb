import { EditError } from "../../../config/edit/edit-error.ts";
import { ensureMap } from "../../../config/edit/plain-edits.ts";
import { isPair, type PcsArguments, readArguments, refuse } from "../interpreter/pcs-arguments.ts";
import { type FoundCommand, findCommand } from "../interpreter/pcs-interpreter.ts";
import { PcsClusterState, type PcsCommands } from "./pcs-cluster-state.ts";
import { readPcsScript, type ScriptCommand } from "./pcs-script.ts";

/** Commands that only show something, or that leave the configuration as it is. */
const WITHOUT_EFFECT = [
  /^(|\S+|config (show|backup|export)\b.*|(status|host|pcsd|client|help) .*)$/,
  /^cluster (auth|start|stop|enable|disable|cib|cib-push|cib-upgrade|push|sync|verify|reload|unstandby)\b/,
  /^\S+ ((location|order|colocation|ticket|level|group|defaults|op defaults|sbd) )?(show|config(?! update| uuid)|list|status|describe|ref)( |$)/,
  /^(resource|stonith) (cleanup|refresh|restart|clear|failcount|agents|standards|providers|debug-\w+|fence|history)\b/,
  /^(constraint \w+|stonith level|node (attribute|utilization|unstandby.*))$/,
];

const DEFINING = /^pcs (resource|stonith|constraint|property|tag)\b/;

const CONVERTED_OPTIONS = /^(group|before|after|disabled|future|name|node)$/;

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
  state.offset = offset;
  try {
    const given = { words, options, offset };
    const command =
      findSetup(state, given) ??
      findCommand(state, given) ??
      refuse("this command is not converted");
    const { name, words: args } = command;
    if (unknown !== undefined) {
      refuse(`replace ${unknown} with literal text; commands are never executed`);
    }
    // Scripts often have a branch that removes what the other branches create.
    if (isConditional && / (remove|clear|unclone|ungroup|disable|unset)$/.test(name)) {
      refuse("it is inside a condition, loop or function");
    }
    command.run();
    if (/^(resource|stonith) remove$/.test(name))
      state.note(`this command deletes ${args.join(", ")}`);
    if (name.endsWith(" op remove") && args.slice(1).join() === "monitor")
      state.dropDefaultMonitors(args[0]!);
  } catch (error) {
    if (!(error instanceof EditError)) throw error;
    // The old cluster had fencing, so the definition must not be valid without it.
    if (/^pcs stonith (create|sbd)/.test(title))
      ensureMap(state.values, "properties")["fencing-enabled"] ??= "true";
    const kind = DEFINING.test(title) ? "lose" : "note";
    state.builder[kind](offset, `${title} is left out: ${error.message}`);
    return;
  }
  const hasLateMeta = /^resource create .* (clone|promotable) (\S+ )*meta /.test(words.join(" "));
  if (hasLateMeta && !options.has("future")) {
    state.note(
      `the last meta of ${words[2]} applies to the primitive, as in pcs; if it is meant for the clone, add --future to the command`,
    );
  }
  if (isConditional)
    state.note(`${title} is inside a condition, loop or function, and is imported once`);
  for (const option of options.keys()) {
    if (!CONVERTED_OPTIONS.test(option)) state.note(`--${option} of ${title} is left out`);
  }
}

/** The commands that define nodes. For a running cluster, `init` and `node add` do that. */
function findSetup(state: PcsClusterState, given: PcsArguments): FoundCommand | undefined {
  const [name] = /^cluster (setup|node add)(?= |$)/.exec(given.words.join(" ")) ?? [];
  if (name === undefined) return undefined;
  const words = given.words.slice(name.split(" ").length);
  return {
    name,
    words,
    run: () =>
      name === "cluster setup" ? state.setup({ ...given, words }) : state.addNodes(words),
  };
}
