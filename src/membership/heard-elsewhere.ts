import type { HeardPeer } from "./link-matrix.ts";
import { areTogether, type Exclusions } from "./view-id.ts";

/** The non-members among `names` that some member hears, and that no exclusion separates from it. */
export function heardElsewhere(
  names: readonly string[],
  members: readonly HeardPeer[],
  exclusions: Exclusions,
): readonly string[] {
  const inside = new Set(members.map((peer) => peer.name));
  return names
    .filter((name) => !inside.has(name))
    .filter((name) =>
      members.some((peer) => peer.hears.has(name) && areTogether(exclusions, name, peer.name)),
    )
    .sort();
}
