import type { Instant, Millis } from "../core/units.ts";
import type { HeardPeer, LinkMatrix } from "./link-matrix.ts";
import { areTogether } from "./view-id.ts";

/** The connectivity of a live non-member, as seen from this node. */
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

/** Explains why a node is not a member; undefined if no node here hears it. */
export function contactWith(name: string, around: Surroundings): PeerContact | undefined {
  const { now, self, heard, matrix, members } = around;
  const peer = heard.get(name);
  // Nodes notice a death one after another, which must not be reported as a cut.
  if (peer === undefined && !matrix.isCut(name)) return undefined;
  const cut = membersFirst(matrix.silentWith(name), members);
  const hearsSome = members.some((other) => peer?.hears.has(other));
  if (peer !== undefined && cut.length > 0 && !hearsSome) {
    return { code: "DEAF", nodes: cut };
  }
  if (cut.length > 0) return { code: "CUT", nodes: cut };
  if (peer === undefined) return { code: "CUT", nodes: [self] };
  const excluded = peer.decision?.excluded ?? [];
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

/** Prefers members, because a cut between two excluded nodes does not explain an exclusion. */
function membersFirst(nodes: readonly string[], members: readonly string[]): readonly string[] {
  const inside = nodes.filter((node) => members.includes(node));
  return inside.length > 0 ? inside : nodes;
}
