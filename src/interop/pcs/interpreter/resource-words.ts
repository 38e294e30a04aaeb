import type { PlainMap } from "../../../config/write/flow-text.ts";
import { pairsOf, refuse } from "./pcs-arguments.ts";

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

const KEYWORD = /^(params|meta|utilization|op|clone|promotable|master|group|before|after|bundle)$/;

/**
 * Reads the arguments of `pcs resource create` and `update` (pcs(8)), and of crmsh's `primitive`. A `meta` after
 * `clone` belongs to the primitive, unless `isFuture`.
 */
export function readResourceWords(args: readonly string[], isFuture = true): ResourceWords {
  const read: ResourceWords = { params: {}, meta: {}, utilization: {}, operations: [], place: {} };
  const isKeyword = (arg: string, before?: string) =>
    KEYWORD.test(arg) && !/^(group|before|after)$/.test(before ?? "");
  for (const [keyword, ...rest] of splitAt(["", ...args], isKeyword)) {
    if (keyword === "bundle") refuse("bundles with a resource inside cannot run");
    if (keyword === "op") read.operations.push(...readOperations(rest));
    else if (keyword === "meta")
      Object.assign(((isFuture && read.clone) || read).meta, pairsOf(rest));
    else if (keyword === "params" || keyword === "utilization")
      Object.assign(read[keyword], pairsOf(rest));
    else if (keyword === "group" || keyword === "before" || keyword === "after") {
      if (rest.length !== 1) refuse(`${keyword} takes one name`);
      read.place[keyword] = rest[0]!;
    } else if (keyword === "") {
      const { description, ...params } = pairsOf(rest);
      // Only crmsh has `params`. For pcs, `description` is a parameter like any other.
      if (description !== undefined && args.includes("params")) read.description = description;
      Object.assign(read.params, args.includes("params") ? params : pairsOf(rest));
    } else {
      if (read.clone !== undefined) refuse("give only one of clone and promotable");
      const id = rest[0]?.includes("=") === false ? rest.shift() : undefined;
      const meta = { ...(keyword !== "clone" && { promotable: "true" }), ...pairsOf(rest) };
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
export function readOperations(args: readonly string[]): ResourceWords["operations"] {
  if (args[0]?.includes("=") !== false) {
    refuse("op needs the name of an operation", "for example: op monitor interval=10s");
  }
  const parts = splitAt(args, (arg) => !arg.includes("="));
  return parts.map(([name = "", ...rest]) => ({ name, options: pairsOf(rest) }));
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
