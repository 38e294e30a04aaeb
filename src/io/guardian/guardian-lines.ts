import { isIPv6, SocketAddress } from "node:net";
import type { GuardCall, GuardEntry } from "../../model/agents/operation.ts";
import { type AgentPaths, lookUpAgent } from "../agents/agent-lookup.ts";
import { type ParamFile, paramFiles } from "../agents/param-files.ts";
import { processEnvironment } from "../agents/process-environment.ts";

/** A shell can't export other names. */
const SHELL_NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** The words of a `set` line for an entry (agents/lib/guardian-stops); undefined if its agent can't be found. */
export function guardWords(
  entry: GuardEntry,
  paths: AgentPaths,
  helperDir?: string,
): string | undefined {
  const { resource, agent, addresses, order, demote } = entry;
  const line = (action: string, call: GuardCall, instructions: readonly string[]) => {
    const found = lookUpAgent(agent, action, call.params, paths);
    // The guardian can remove an address even without its agent.
    if (!found.found && addresses.length === 0) return undefined;
    const env = found.found ? processEnvironment(call.env, found, helperDir) : call.env;
    const seconds = String(Math.max(1, Math.ceil(call.timeoutMs / 1000)));
    const words = [
      ...[seconds, resource, addresses.map(asListed).join(" "), ...instructions],
      ...assignments(env, paramFiles(agent, call.params)),
      ...["--", ...(found.found ? [found.file, ...found.args] : ["true"])],
    ];
    return words.map(quoted).join(" ");
  };
  const demotion = demote && line("demote", demote, []);
  return line("stop", entry, [
    ...(order === undefined ? [] : [`guard_order=${order.lane}:${order.step}`]),
    ...(demotion === undefined ? [] : [`guard_demote=${demotion}`]),
  ]);
}

/** The guardian reads the files itself: it needs their current content, and its list must not hold it. */
function assignments(env: GuardCall["env"], files: readonly ParamFile[]): string[] {
  const replaced = new Set(files.map(({ written }) => `OCF_RESKEY_${written}`));
  return [
    ...Object.entries(env)
      .filter(([name]) => !replaced.has(name))
      .map(([name, value]) => `${SHELL_NAME.test(name) ? "" : "guard_env="}${name}=${value}`),
    ...files.map(({ name, path }) => `guard_file=OCF_RESKEY_${name}=${path}`),
  ];
}

/** `ADDRESS` or `ADDRESS%INTERFACE`, spelt as by inet_ntop(3), which ip(8) uses too: the guardian compares text. */
function asListed(word: string): string {
  return word.replace(/^[^%]+/, (address) =>
    isIPv6(address) ? new SocketAddress({ address, family: "ipv6" }).address : address,
  );
}

/** A word for the shell, on one line: newlines are spelled by the guardian's variable `nl`. */
export function quoted(word: string): string {
  const inner = word.replaceAll("\0", "").replaceAll("'", `'\\''`).replaceAll("\n", `'"$nl"'`);
  return `'${inner}'`;
}

/** Splits a line of words that `quoted` produced. */
export function unquoted(line: string): string[] {
  const words = line.match(/(?:'[^']*'|\\'|"\$nl")+/g) ?? [];
  return words.map((word) =>
    word.replace(/'([^']*)'|\\'|"\$nl"/g, (found, inner: string | undefined) => {
      return inner ?? (found === "\\'" ? "'" : "\n");
    }),
  );
}

/** Parses the list that a previous daemon left. Invalid text gives an empty list. */
export function parseGuardList(text: string): Map<string, string> {
  try {
    const parsed: unknown = JSON.parse(text);
    if (!Array.isArray(parsed)) return new Map();
    const pairs = parsed.filter(
      (each): each is [string, string] =>
        Array.isArray(each) && typeof each[0] === "string" && typeof each[1] === "string",
    );
    const lines = pairs.filter(([, words]) => !words.includes("\n"));
    return new Map(lines.map(([resource, words]) => [resource, withListedAddresses(words)]));
  } catch {
    return new Map();
  }
}

/** Normalizes the addresses in the third word, which earlier releases spelled as in the definition. */
function withListedAddresses(words: string): string {
  return words.replace(
    /^('\d+' '[^']*' ')([^']+)/,
    (_, head: string, addresses: string) => head + addresses.split(" ").map(asListed).join(" "),
  );
}
