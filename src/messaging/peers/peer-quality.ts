import type { Instant } from "../../core/units.ts";
import type { PeerQuality } from "../../model/cluster/peer.ts";
import type { RemotePeer } from "./remote-peer.ts";

/** How well every peer is heard, for monitoring; for one that is not heard, only its links. */
export function peerQuality(peers: Iterable<RemotePeer>, now: Instant): PeerQuality[] {
  return [...peers].map((peer) => {
    const { name: node, roundTripMs } = peer;
    const links = peer.links.map(({ up, roundTripMs: ms }, link) => ({
      link,
      up,
      ...(up && ms !== undefined && { roundTripMs: ms }),
    }));
    if (peer.status !== "up") return { node, links };
    const regularity = peer.detector.regularity(now);
    return { node, links, ...regularity, ...(roundTripMs === undefined ? {} : { roundTripMs }) };
  });
}
