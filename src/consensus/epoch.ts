import type { LogEnd } from "./raft-types.ts";

/*
 * An epoch names one history of the cluster. It is stored and sent as `founding`: the id of the
 * founding, followed by the id of each forced takeover since, separated by spaces. The id of a takeover
 * ends with the log position that it continued from, as in `node2:17.1005@41.4`.
 */

/** `older`: the other epoch contains every id of this one, and more. */
export type EpochOrder = "same" | "older" | "newer" | "conflict";

/** Compares `own` with `other`. A node without an epoch can join any. */
export function compareEpochs(own: string, other: string): EpochOrder {
  if (own === other || own === "" || other === "") return "same";
  const lacks = idsBeyond(own, other).length > 0;
  const exceeds = idsBeyond(other, own).length > 0;
  if (lacks === exceeds) return "conflict";
  return lacks ? "older" : "newer";
}

function idsBeyond(known: string, epoch: string): string[] {
  const ids = known.split(" ");
  return epoch.split(" ").filter((id) => !ids.includes(id));
}

/** The epoch that begins with the takeover `id` and is newer than all of `epochs`. */
export function epochAfter(epochs: readonly string[], id: string): string {
  return [...new Set(epochs.flatMap((epoch) => epoch.split(" "))), id].join(" ");
}

/** `from` is omitted if other nodes may have different entries at the same positions. */
export function takeoverId(node: string, incarnation: number, term: number, from?: LogEnd): string {
  const position = from === undefined ? "" : `@${from.lastIndex}.${from.lastTerm}`;
  return `${node}:${incarnation}.${term}${position}`;
}

/** The takeovers that led from `own` to `newer`, in order; none if `newer` continues another history. */
export function takeoversSince(own: string, newer: string): string[] {
  return newer.startsWith(`${own} `) ? idsBeyond(own, newer) : [];
}

/** The end of the log that a takeover continued. */
export function forkPosition(id: string): LogEnd | undefined {
  const [, index, term] = /@(\d+)\.(\d+)$/.exec(id) ?? [];
  return index === undefined ? undefined : { lastIndex: Number(index), lastTerm: Number(term) };
}
