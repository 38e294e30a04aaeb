import type { Instant } from "../core/units.ts";
import type { QuorumVerdict } from "./quorum.ts";

export interface ViewPeer {
  readonly name: string;
  readonly incarnation: number;
  readonly priority: number;
}

export interface LostNode {
  readonly node: string;
  readonly incarnation: number;
  /** `cut`: alive, but does not hear us, or was left out of the view. */
  readonly reason: "silent" | "left" | "restarted" | "stuck" | "cut";
  /** When its last frame arrived, as far as known. */
  readonly lastHeard: Instant;
}

export interface View {
  readonly viewId: string;
  /** Names, this node included, sorted. */
  readonly members: readonly string[];
  /** The members other than this node. */
  readonly peers: readonly ViewPeer[];
  /** Relative to the previous view. */
  readonly joined: readonly string[];
  readonly lost: readonly LostNode[];
  /** Alive, but left out because they do not hear all of us. */
  readonly evicted: readonly string[];
  /** Non-members that a member hears and that are not excluded. They may act together with that member. */
  readonly elsewhere: readonly string[];
  readonly quorum: QuorumVerdict;
  /** This node hears members of a quorate view that does not admit it. */
  readonly isWaiting?: boolean;
}

/** Those of `peers` that are not among `others`, in the same incarnation. */
export function peersNotIn(peers: readonly ViewPeer[], others: readonly ViewPeer[]): ViewPeer[] {
  const known = new Map(others.map((peer) => [peer.name, peer.incarnation]));
  return peers.filter((peer) => known.get(peer.name) !== peer.incarnation);
}
