import type { PlainMap } from "../../config/write/flow-text.ts";
import { usageError } from "../common/cli-error.ts";

/** The settings that follow a resource's name and agent. */
export interface ResourceWords {
  readonly params: PlainMap;
  readonly meta: PlainMap;
  readonly utilization: PlainMap;
  readonly operations: { readonly name: string; readonly options: PlainMap }[];
  /** `group`, `before` and `after`, which pcs also accepts as options. */
  readonly place: { group?: string; before?: string; after?: string };
  description?: string;
  clone?: { id?: string; readonly suffix: string; readonly meta: PlainMap };
}

const KEYWORD = /^(params|meta|utilization|op|clone|promotable|master|group|before|after)$/;

/** Reads arguments of the form NAME=VALUE. */
export function readPairs(args: readonly string[]): Record<string, string> {
  const pairs = new Map<string, string>();
  for (const arg of args) {
    const [, name, value = ""] = /^(?!__proto__=|<<=)([^=\s]+)=(.*)$/s.exec(arg) ?? [];
    if (name === undefined) {
      // A stray word after a value may be the rest of a password.
      const place =
        pairs.size === 0
          ? `in place of "${arg}"`
          : `after the value of ${[...pairs.keys()].at(-1)}`;
      throw usageError(
        `expected NAME=VALUE ${place}`,
        "put no spaces around =, and quote a value that contains spaces",
      );
    }
    if ((pairs.get(name) ?? value) !== value) throw usageError(`${name} is given twice`);
    pairs.set(name, value);
  }
  return Object.fromEntries(pairs);
}

/** Reads the arguments of `pcs resource create` and `update` (pcs(8)), and of crmsh's `primitive`. */
export function readResourceWords(args: readonly string[]): ResourceWords {
  const read: ResourceWords = { params: {}, meta: {}, utilization: {}, operations: [], place: {} };
  const isKeyword = (arg: string, before?: string) =>
    KEYWORD.test(arg) && !/^(group|before|after)$/.test(before ?? "");
  for (const [keyword, ...rest] of splitAt(["", ...args], isKeyword)) {
    if (keyword === "op") read.operations.push(...readOperations(rest));
    else if (keyword === "meta") Object.assign((read.clone ?? read).meta, readPairs(rest));
    else if (keyword === "params" || keyword === "utilization")
      Object.assign(read[keyword], readPairs(rest));
    else if (keyword === "group" || keyword === "before" || keyword === "after") {
      if (rest.length !== 1) throw usageError(`${keyword} takes one name`);
      read.place[keyword] = rest[0]!;
    } else if (keyword === "") {
      const { description, ...params } = readPairs(rest);
      // Only crmsh has `params`. For pcs, `description` is a parameter like any other.
      if (description !== undefined && args.includes("params")) read.description = description;
      Object.assign(read.params, args.includes("params") ? params : readPairs(rest));
    } else {
      if (read.clone !== undefined) throw usageError("give only one of clone and promotable");
      const id = rest[0]?.includes("=") === false ? rest.shift() : undefined;
      const meta = { ...(keyword !== "clone" && { promotable: "true" }), ...readPairs(rest) };
      read.clone = {
        ...(id !== undefined && { id }),
        suffix: keyword === "master" ? keyword : "clone",
        meta,
      };
    }
  }
  return read;
}

/** One `op` may be followed by several operations. */
function readOperations(args: readonly string[]): ResourceWords["operations"] {
  if (args[0]?.includes("=") !== false) {
    throw usageError("op needs the name of an operation", "for example: op monitor interval=10s");
  }
  const parts = splitAt(args, (arg) => !arg.includes("="));
  return parts.map(([name = "", ...rest]) => ({ name, options: readPairs(rest) }));
}

function splitAt(
  args: readonly string[],
  begins: (arg: string, before?: string) => boolean,
): string[][] {
  const parts: string[][] = [];
  for (const [index, arg] of args.entries()) {
    if (index === 0 || begins(arg, args[index - 1])) parts.push([]);
    parts.at(-1)!.push(arg);
  }
  return parts;
}
