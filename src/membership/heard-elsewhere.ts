import type { HeardPeer } from "./link-matrix.ts";
import { areTogether, type Exclusions } from "./view-id.ts";

/**
 * Of these nodes those that are no members, and may have quorum with members that hear them and that no word
 * parts from them. A node that a majority does not hear has none, however late the others notice its silence.
 *
 * `isMajority`: whether those members, with this node if it does not hear that one either, have most of the votes.
 */
export function heardElsewhere(
  names: readonly string[],
  members: readonly HeardPeer[],
  exclusions: Exclusions,
  isMajority: (name: string, members: readonly HeardPeer[]) => boolean,
): readonly string[] {
  const inside = new Set(members.map((peer) => peer.name));
  return names
    .filter((name) => !inside.has(name))
    .filter((name) =>
      members.some((peer) => peer.hears.has(name) && areTogether(exclusions, name, peer.name)),
    )
    .filter(
      (name) =>
        !isMajority(
          name,
          members.filter((peer) => !peer.hears.has(name)),
        ),
    )
    .sort();
}
