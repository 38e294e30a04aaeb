import { type NftSet, type NftTable, ruleComment } from "./nft-table.ts";

/** A table as nft prints it. The `hook` of a base chain includes its policy, and sets have no elements. */
export interface ListedTable extends NftTable {
  readonly isDormant: boolean;
}

/** Tables by family and name, such as `ip filter`. */
export type Ruleset = ReadonlyMap<string, ListedTable>;

/** Parses the output of `nft -t list ruleset`. */
export function readRuleset(listing: string): Ruleset {
  const tables = listing.matchAll(/^table (.+?) \{.*\n([\s\S]*?)^\}/gm);
  return new Map([...tables].map(([, name, body]) => [name!, readTable(body!)]));
}

function readTable(text: string): ListedTable {
  const chains = new Map<string, { hook?: string; rules: string[] }>();
  const sets = new Map<string, NftSet>();
  const blocks = text.matchAll(/^\t(chain|set|map) (.+) \{\n([\s\S]*?)^\t\}/gm);
  for (const [, kind, name = "", body = ""] of blocks) {
    if (kind === "set" || kind === "map") {
      sets.set(name, { kind, declaration: body });
      continue;
    }
    const lines = body.split("\n").flatMap((line) => line.trim() || []);
    const hook = lines.find((line) => line.startsWith("type "));
    chains.set(name, { ...(hook && { hook }), rules: lines.filter((line) => line !== hook) });
  }
  return { chains, sets, isDormant: /^\tflags .*dormant/m.test(text) };
}

/** Compares chains, policies and rules. The kernel does not delete a set that a rule uses. */
export function hasSameRules(wanted: NftTable, listed: ListedTable | undefined): boolean {
  if ((listed?.chains.size ?? 0) !== wanted.chains.size || listed?.isDormant) return false;
  return [...wanted.chains].every(([name, { hook, rules }]) => {
    const found = listed?.chains.get(name);
    return (
      found?.rules.length === rules.length &&
      (hook === undefined || found.hook?.includes("policy accept") === true) &&
      rules.every((rule, index) => found.rules[index]!.endsWith(ruleComment(rule)))
    );
  });
}

/** Counts the elements in the output of `nft list set` or `nft list map`. */
export function countElements(listing: string): number {
  return /elements = \{([^}]*)\}/.exec(listing)?.[1]?.split(",").length ?? 0;
}
