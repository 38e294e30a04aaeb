import { isSame } from "../../../config/edit/patch-definition.ts";
import { ensureMap, listOf, mapOf, removeItems } from "../../../config/edit/plain-edits.ts";
import type { Plain, PlainMap } from "../../../config/write/flow-text.ts";
import type { EditCommand, EditTarget } from "./edit-target.ts";
import { partsOf, refuse } from "./pcs-arguments.ts";

/* A definition numbers its fencing levels by position. In an import, empty levels stand for unused numbers. */

/** `stonith level add LEVEL TARGET DEVICE …`. */
export const addLevel: EditCommand = (target, { words: [number = "", written = "", ...rest] }) => {
  const index = levelIndex(number);
  const devices = devicesIn(rest.filter((word) => !word.startsWith("id=")));
  if (devices.length === 0) refuse("expected a level, a node and its devices");
  const key = targetKey(written);
  const levels = listOf(topologyIn(target.values)[key]);
  const old = listOf(levels[index]);
  if (isSame(old, devices)) return;
  if (target.original !== undefined && index !== levels.length) {
    refuse(
      `the next fencing level of ${key} is ${levels.length + 1}`,
      "levels are numbered without gaps; see: paceline stonith level config",
    );
  }
  while (levels.length < index) levels.push([]);
  const level = [...old, ...devices];
  target.onEntry?.(level);
  ensureMap(ensureMap(target.values, "fencing"), "topology")[key] = levels.toSpliced(
    index,
    1,
    level,
  );
};

/** `stonith level remove LEVEL [[target] TARGET] [[stonith] DEVICE …]`. */
export const removeLevel: EditCommand = (target, { words: [number = "", ...rest] }) => {
  removeLevels(target, rest, levelIndex(number));
};

/** `stonith level clear [[target] TARGET | [stonith] DEVICE …]`. */
export const clearLevels: EditCommand = (target, { words }) => removeLevels(target, words);

function removeLevels(target: EditTarget, words: readonly string[], index?: number): void {
  const topology = topologyIn(target.values);
  const parts = new Map(partsOf(words, /^(target|stonith)$/));
  if (parts.get("target")?.length === 0 || parts.get("stonith")?.length === 0)
    refuse("expected a name after target or stonith");
  const bare = parts.get("")!;
  const keys = (
    parts.get("target") ?? bare.splice(0, Number(targetKey(bare[0] ?? "") in topology))
  ).map(targetKey);
  const devices = devicesIn([...bare, ...(parts.get("stonith") ?? [])]);
  const before = JSON.stringify(topology);
  changeLevels(target, (level, key, i) => {
    const matches =
      i === (index ?? i) &&
      (keys.length === 0 || keys.includes(key)) &&
      (devices.length === 0 || isSame(level, devices));
    return matches ? [] : level;
  });
  if (JSON.stringify(topology) === before && (index !== undefined || words.length > 0))
    refuse("no fencing level matches", "see: paceline stonith level config");
}

export function removeFromLevels(target: EditTarget, devices: ReadonlySet<string>): void {
  changeLevels(target, (level, key, index) => {
    const kept = level.filter((each) => !devices.has(String(each)));
    // With one of two power supplies left, the level would succeed while the node runs.
    if (target.original !== undefined && kept.length > 0 && kept.length < level.length) {
      refuse(
        `level ${index + 1} of ${key} needs all of ${level.join(", ")} to fence`,
        "first remove that level with paceline stonith level remove",
      );
    }
    return kept;
  });
}

/** `keep` returns the devices that remain in a level. */
function changeLevels(
  { values, original }: EditTarget,
  keep: (level: Plain[], key: string, index: number) => Plain[],
): void {
  const topology = topologyIn(values);
  for (const [key, written] of Object.entries(topology)) {
    const kept = listOf(written).map((level, index) => keep(listOf(level), key, index));
    if (original === undefined) topology[key] = kept;
    else removeItems(topology, key, (_, index) => kept[index]!.length === 0);
  }
}

export function topologyIn(values: PlainMap): PlainMap {
  return mapOf(mapOf(values["fencing"])["topology"]);
}

function levelIndex(word: string): number {
  return /^[1-9]$/.test(word)
    ? Number(word) - 1
    : refuse(`expected a level from 1 to 9 in place of "${word}"`);
}

function targetKey(word: string): string {
  return word.replace(/^(node|attrib)%/, "").replace(/^regexp%(.*)$/, "/$1/");
}

function devicesIn(words: readonly string[]): string[] {
  return words.flatMap((word) => word.match(/[^,]+/g) ?? []);
}
