import type { CarryOver } from "../model/cluster/carry-over.ts";
import {
  type AttributeRecord,
  type Cib,
  isServerOverride,
  type Override,
} from "../model/cluster/cib.ts";
import { overrideId } from "../model/cluster/override-id.ts";
import type { Rename } from "../model/definition/rename.ts";

/** The name under which an attribute is stored, which differs after a rename of its resource. */
export function storedName({ forwards }: Cib, name: string): string {
  return forwards?.find(({ from }) => from === name)?.to ?? name;
}

/** Part of the replicated state machine: every release must compute the same result. */
export function carriedOver(cib: Cib, carry: CarryOver | undefined): Cib {
  if (carry === undefined) return cib;
  const names = new Map(carry.attributes.map(({ from, to }) => [from, to]));
  const targets = new Set(names.values());
  const attributes = (cib.attributes ?? [])
    .filter(({ name }) => names.has(name) || !targets.has(name))
    .map((each) => ({ ...each, name: names.get(each.name) ?? each.name }))
    .sort(byNodeAndName);
  return { ...cib, overrides: carriedOverrides(cib, carry), attributes, forwards: carry.forwards };
}

function carriedOverrides(cib: Cib, { renames, stops }: CarryOver): Override[] {
  const copies = stops.flatMap(({ from, to }) =>
    cib.overrides
      .filter(({ kind, target }) => kind === "stop" && target === from)
      .map((each) => withTarget(each, to)),
  );
  const moved = cib.overrides.flatMap((each) => {
    const rename = renames.find(({ kind, from }) => isOverrideOf(cib, each, kind, from));
    if (rename) return withTarget(each, rename.to + each.target.slice(rename.from.length));
    const isReplaced =
      renames.some(({ kind, to }) => isOverrideOf(cib, each, kind, to)) ||
      (each.kind === "start" && copies.some(({ target }) => target === each.target));
    return isReplaced ? [] : each;
  });
  const byId = new Map([...copies, ...moved].map((each) => [each.id, each]));
  return [...byId.values()].sort((a, b) => (a.id < b.id ? -1 : 1));
}

export function isOverrideOf(
  { definition }: Cib,
  { kind, target }: Override,
  owner: Rename["kind"],
  name: string,
): boolean {
  if (isServerOverride(kind)) return owner === "service" && target.startsWith(`${name}/`);
  if (owner !== "resource" || target !== name || kind === "standby") return false;
  return kind !== "maintenance" || definition?.nodes?.includes(name) !== true;
}

function withTarget(override: Override, target: string): Override {
  return { ...override, target, id: overrideId(override.kind, target, override.node) };
}

export function byNodeAndName(a: AttributeRecord, b: AttributeRecord): number {
  const left = a.node ?? "";
  const right = b.node ?? "";
  if (left !== right) return left < right ? -1 : 1;
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}
