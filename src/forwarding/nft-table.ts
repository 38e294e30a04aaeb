import { textHash } from "../core/text-hash.ts";

export interface NftChain {
  /** The declaration of a base chain, without its policy. */
  readonly hook?: string;
  readonly rules: readonly string[];
}

export interface NftSet {
  readonly kind: "set" | "map";
  readonly declaration: string;
  /** `KEY` or `KEY : VERDICT`. Absent if packets fill the set; its contents then survive every update. */
  readonly elements?: readonly string[];
}

export type Named<T> = readonly [name: string, value: T];

/** The share of one service in a table. Services may declare the same chain, and add elements to the same set. */
export interface NftParts {
  readonly chains: readonly Named<NftChain>[];
  readonly sets: readonly Named<NftSet>[];
}

export interface NftTable {
  readonly chains: ReadonlyMap<string, NftChain>;
  readonly sets: ReadonlyMap<string, NftSet>;
}

export const EMPTY_TABLE: NftTable = { chains: new Map(), sets: new Map() };

export function staticSet(type: string, elements: readonly string[]): NftSet {
  return { kind: type.includes(":") ? "map" : "set", declaration: `type ${type};`, elements };
}

/** nft rejects a time with more than eight digits in one unit. */
export function dynamicSet(type: string, size: number, timeoutMs: number): NftSet {
  const timeout = `${Math.floor(timeoutMs / 1000)}s${Math.floor(timeoutMs % 1000)}ms`;
  const declaration = `type ${type}; size ${size}; flags dynamic,timeout; timeout ${timeout};`;
  return { kind: "set", declaration };
}

export function baseChain(
  type: "nat" | "filter",
  hook: string,
  priority: number,
  rules: readonly string[],
): NftChain {
  return { hook: `type ${type} hook ${hook} priority ${priority};`, rules };
}

/** A key that two services map to different verdicts is ambiguous, and is left out. */
export function mergeParts(parts: readonly NftParts[]): NftTable {
  const shares = new Map<string, NftSet[]>();
  for (const [name, set] of parts.flatMap(({ sets }) => sets)) {
    if (shares.has(name)) shares.get(name)!.push(set);
    else shares.set(name, [set]);
  }
  return {
    chains: new Map(parts.flatMap(({ chains }) => chains)),
    sets: new Map([...shares].map(([name, sets]) => [name, mergeSets(sets)])),
  };
}

function mergeSets(sets: readonly NftSet[]): NftSet {
  const first = sets[0]!;
  if (sets.length === 1 || first.elements === undefined) return first;
  const all = [...new Set(sets.flatMap(({ elements = [] }) => elements))];
  const uses = new Map<string, number>();
  for (const key of all.map(keyOf)) uses.set(key, (uses.get(key) ?? 0) + 1);
  return { ...first, elements: all.filter((each) => uses.get(keyOf(each)) === 1) };
}

/**
 * Returns the nft commands that turn `before` into `after`, for one transaction. Unchanged chains and elements are
 * not mentioned. A set without elements in `before` has unknown contents.
 */
export function tableChanges(table: string, before: NftTable, after: NftTable): string[] {
  const chains = [...after.chains].filter(([name, chain]) => {
    const old = before.chains.get(name);
    return old !== chain && JSON.stringify(old) !== JSON.stringify(chain);
  });
  const goneChains = [...before.chains.keys()].filter((name) => !after.chains.has(name));
  const goneSets = [...before.sets].filter(([name]) => !after.sets.has(name));
  const rewritten = chains.map(([name]) => name).filter((name) => before.chains.has(name));
  // An object must exist before anything refers to it, and can be deleted only when nothing does.
  return [
    ...[...rewritten, ...goneChains].map((name) => `flush chain ${table} ${name}`),
    ...chains.map(([name, { hook }]) => {
      return `add chain ${table} ${name}${hook === undefined ? "" : ` { ${hook} policy accept; }`}`;
    }),
    ...[...after.sets].flatMap(([name, set]) =>
      setChanges(`${table} ${name}`, before.sets.get(name), set),
    ),
    ...chains.flatMap(([name, { rules }]) =>
      rules.map((rule) => `add rule ${table} ${name} ${rule} ${ruleComment(rule)}`),
    ),
    // Kernels before 6.4 count the verdicts of a deleted map as references until the transaction ends.
    ...goneSets.flatMap(([name, { kind }]) => (kind === "map" ? `flush map ${table} ${name}` : [])),
    ...goneSets.map(([name, { kind }]) => `delete ${kind} ${table} ${name}`),
    ...goneChains.map((name) => `delete chain ${table} ${name}`),
  ];
}

/** Identifies a rule in a listing, where each version of nft prints the rule itself differently. */
export function ruleComment(rule: string): string {
  return `comment "${textHash(rule).toString(36)}"`;
}

function setChanges(name: string, before: NftSet | undefined, after: NftSet): string[] {
  if (before === after) return [];
  const { kind, declaration, elements } = after;
  const old = new Set(before?.elements);
  const wanted = new Set(elements);
  const isUnknown = before !== undefined && before.elements === undefined && elements !== undefined;
  const command = (verb: string, list: readonly string[]) =>
    list.length === 0 ? [] : [`${verb} element ${name} { ${list.join(", ")} }`];
  const added = [...wanted].filter((each) => !old.has(each));
  return [
    ...(before === undefined ? [`add ${kind} ${name} { ${declaration} }`] : []),
    ...(isUnknown ? [`flush ${kind} ${name}`] : []),
    ...command("delete", [...old].filter((each) => !wanted.has(each)).map(keyOf)),
    ...command("add", added),
  ];
}

function keyOf(element: string): string {
  return element.split(" : ", 1)[0]!;
}
