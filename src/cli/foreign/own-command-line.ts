import type { Command } from "commander";
import { readableShellWord } from "../../core/shell-word.ts";
import { usageError } from "../common/cli-error.ts";
import { commandPath } from "../common/command-lookup.ts";
import { equivalentOf } from "./command-equivalents.ts";
import { misplacedCommand } from "./misplaced-command.ts";

/** Spellings of pcs and crmsh that mean the same as a command of ours. The match is replaced. */
const SYNONYMS: readonly (readonly [RegExp, string])[] = [
  [/^(resource|stonith)$/, "$1 status"],
  [/^resource show$/, "resource status"],
  [/^(constraint|property)( --full)?$/, "$1 list"],
  [/^config$/, "config show"],
  [/^config checkpoint( list)?$/, "config history"],
  [/^config checkpoint view/, "config show"],
  [/^config checkpoint restore/, "config rollback"],
  [/^(status|config|stonith) help$/, "help $1"],
  [/^status resources/, "resource status"],
  [
    /^(status (--full|full|status|cluster|corosync|quorum|nodes( both| corosync| config)?)|(cluster|quorum) status)$/,
    "status",
  ],
  [/^resource show/, "resource config"],
  [/^resource agents/, "agent list"],
  [/^resource (refresh|reprobe)/, "resource cleanup"],
  [/^resource (unmove|unmigrate|unban)/, "resource clear"],
  [/^resource move-with-constraint/, "resource migrate"],
  [/^stonith level$/, "stonith level config"],
  [/^stonith level verify/, "cluster verify"],
  [/^stonith history( show)?$/, "fence history"],
  [/^stonith confirm/, "fence confirm"],
];

/**
 * Translates a command line of pcs or crmsh into ours, and returns our own unchanged. Throws for a command that we
 * lack, with its equivalent.
 */
export function ownCommandLine(program: Command, typed: readonly string[]): readonly string[] {
  const { globals, batch, args: given } = splitOptions(program, typed);
  const args = withOwnOptions(withOwnName(given));
  const lacking = equivalentOf(args.map(token).join(" "));
  if (lacking !== undefined)
    throw usageError(`"${lacking.name}" is not a command of paceline in this form`, lacking.advice);
  const start = ["paceline", ...globals, ...batch].map(readableShellWord).join(" ");
  const misplaced = misplacedCommand(program, args, start);
  if (misplaced !== undefined) throw misplaced;
  if (batch.length === 0) return [...globals, ...args];
  const path = commandPath(program, args);
  if (!path.at(-1)?.options.some(({ short }) => short === "-f")) {
    const name = ["paceline", ...args.slice(0, path.length)].join(" ");
    throw usageError(
      `${name} does not take -f: nothing was done`,
      "-f is for commands that edit or list parts of the definition; the file itself is YAML",
    );
  }
  return [...globals, ...args.toSpliced(path.length, 0, ...batch)];
}

/** Separates the global options, and a `-f FILE` that precedes the arguments. */
function splitOptions(
  program: Command,
  typed: readonly string[],
): Record<"globals" | "batch" | "args", string[]> {
  const rest = [...typed];
  const found: Record<"globals" | "batch" | "args", string[]> = {
    globals: [],
    batch: [],
    args: [],
  };
  while (rest.length > 0) {
    const arg = rest[0]!;
    const hasValue = rest.length > 1;
    if (arg === "--") found.args.push(...rest.splice(0));
    else if (/^--(json$|no-color$|run-dir=)/.test(arg)) found.globals.push(rest.shift()!);
    else if (arg === "--run-dir" && hasValue) found.globals.push(...rest.splice(0, 2));
    else if (
      arg === "-f" &&
      hasValue &&
      commandPath(program, found.args).length === found.args.length
    )
      found.batch.push(...rest.splice(0, 2));
    else found.args.push(rest.shift()!);
  }
  return found;
}

/** Keeps an argument with spaces from matching as several. */
function token(arg: string): string {
  return arg.replace(/\s/g, "_");
}

function withOwnName(args: readonly string[]): readonly string[] {
  const line = args.map(token).join(" ");
  for (const [pattern, own] of SYNONYMS) {
    const [found] = pattern.exec(line) ?? [];
    if (found === undefined || !`${line} `.startsWith(`${found} `)) continue;
    return [...found.replace(pattern, own).split(" "), ...args.slice(found.split(" ").length)];
  }
  return args;
}

function withOwnOptions(args: readonly string[]): readonly string[] {
  const [group, verb, id = "-", node = "-"] = args;
  if (group === "cluster" && verb === "setup") return asInit(args.slice(2)) ?? args;
  if (verb === "describe") return args.filter((arg) => arg !== "--full");
  if (group !== "resource") return args;
  if (verb === "move" || verb === "migrate" || verb === "ban")
    return args.map((arg, i) =>
      args[i - 1] === "--reason" ? arg : arg.replace(/^--(promoted|master)$/, "--role=Promoted"),
    );
  if (verb !== "clear" && verb !== "cleanup") return args;
  if (!id.startsWith("-") && /^[^-=][^=]*$/.test(node)) return args.toSpliced(3, 0, "--node");
  return args.map((arg) => arg.replace(/^node=/, "--node="));
}

/** `cluster setup NAME NODE [addr=ADDRESS] …`, followed by options of `init`, which tells how to start the nodes. */
function asInit(given: readonly string[]): string[] | undefined {
  const args = given.filter((arg) => !/^--(start|enable|force|name)$/.test(arg));
  const end = args.findIndex((arg) => arg.startsWith("-"));
  const [name, ...rest] = args.splice(0, end < 0 ? args.length : end);
  const line = `${rest.map(token).join(" ")} `;
  const nodes = [...line.matchAll(/(?!(?:transport|totem|quorum) )([\w.-]+) (?:addr=(\S+) )?/gy)];
  if (name === undefined || nodes.map(([text]) => text).join("") !== line) return undefined;
  const options = nodes.map(([, node, address = node]) => `--node=${node}=${address}`);
  return ["init", "--write", `--cluster=${name}`, ...options, ...args];
}
