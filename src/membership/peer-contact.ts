import type { Instant, Millis } from "../core/units.ts";
import type { HeardPeer, LinkMatrix } from "./link-matrix.ts";
import { areTogether } from "./view-id.ts";

/** How a living node that is no member is connected, as seen from here. */
export type PeerContact =
  | { readonly code: "DEAF"; readonly nodes: readonly string[] }
  | { readonly code: "CUT"; readonly nodes: readonly string[] }
  | { readonly code: "APART"; readonly by: string; readonly nodes: readonly string[] }
  | { readonly code: "MENDED"; readonly nodes: readonly string[]; readonly leftMs: Millis }
  | { readonly code: "JOINING" };

interface Surroundings {
  readonly now: Instant;
  readonly self: string;
  readonly heard: ReadonlyMap<string, HeardPeer>;
  readonly matrix: LinkMatrix;
  readonly members: readonly string[];
}

/** What keeps a node out that anybody here hears; undefined: nobody does. */
export function contactWith(name: string, around: Surroundings): PeerContact | undefined {
  const { now, self, heard, matrix, members } = around;
  const peer = heard.get(name);
  // When a node ends, the others notice it one after the other: until then it is no cut.
  if (peer === undefined && !matrix.isCut(name)) return undefined;
  const cut = membersFirst(matrix.silentWith(name), members);
  const hearsSome = members.some((other) => peer?.hears.has(other));
  if (peer !== undefined && cut.length > 0 && !hearsSome) {
    return { code: "DEAF", nodes: cut };
  }
  if (cut.length > 0) return { code: "CUT", nodes: cut };
  if (peer === undefined) return { code: "CUT", nodes: [self] };
  const excluded = peer.word?.excluded ?? [];
  const own = matrix.silentWith(self);
  if (own.length > 0 && !areTogether(excluded, name, self)) {
    return { code: "APART", by: name, nodes: own };
  }
  const mended = [...matrix.mended(now, name), ...matrix.mended(now, self)];
  if (mended.length === 0) return { code: "JOINING" };
  const others = mended.map((each) => each.node).filter((other) => other !== name);
  const leftMs = Math.ceil(Math.max(...mended.map((each) => each.leftMs)));
  return { code: "MENDED", nodes: [...new Set(others)].sort(), leftMs };
}

/** That it is cut off from another one that is left out is not why it is. */
function membersFirst(nodes: readonly string[], members: readonly string[]): readonly string[] {
  const inside = nodes.filter((node) => members.includes(node));
  return inside.length > 0 ? inside : nodes;
}
