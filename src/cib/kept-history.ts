import type { DefinitionVersion } from "../model/cluster/cib.ts";

/** Earlier definitions kept. */
export const MAX_HISTORY = 50;

/**
 * The limit on the history's encoded size. Together with the largest definition, it fits into one message
 * (MAX_MESSAGE_BYTES), however much needs escaping.
 */
export const MAX_HISTORY_BYTES = 12 * 1024 * 1024;

const SIZES = new WeakMap<DefinitionVersion, number>();

/** The newest of the earlier definitions, as many as there is room for. */
export function keptHistory(all: readonly DefinitionVersion[]): readonly DefinitionVersion[] {
  let bytes = 0;
  let first = all.length;
  while (first > 0 && all.length - first < MAX_HISTORY) {
    bytes += sentSize(all[first - 1]!);
    if (bytes > MAX_HISTORY_BYTES) break;
    first -= 1;
  }
  return all.slice(first);
}

/** The size on the wire. A snapshot is JSON-encoded three times, and escapes grow each time. */
function sentSize(version: DefinitionVersion): number {
  const known = SIZES.get(version);
  if (known !== undefined) return known;
  const snapshot = JSON.stringify(JSON.stringify(version));
  const size = new TextEncoder().encode(JSON.stringify(snapshot)).length;
  SIZES.set(version, size);
  return size;
}
