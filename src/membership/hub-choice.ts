import type { HeardPeer } from "./link-matrix.ts";
import { HOPS_MAX, type ViewDecision } from "./view-id.ts";

/** The criteria for choosing the hub, which decides the membership. */
export interface HubRank {
  /** It has a seat in a quorate view. Members never follow a newcomer. */
  readonly isHolder?: boolean;
  /** How many nodes it hears: the more, the more broken pairs it can judge. */
  readonly size: number;
  /** The node is already the hub. A repaired link must not replace it. */
  readonly decides: boolean;
  readonly name: string;
}

/**
 * Chooses the neighbour's decision to follow, and adds a hop to it. A neighbour has contact with this node in
 * both directions. Returns undefined if none ranks above `own`, which makes this node the hub.
 */
export function chooseDecision(
  own: HubRank,
  mutual: readonly HeardPeer[],
  isHolder: (peer: HeardPeer) => boolean = () => false,
): ViewDecision | undefined {
  const neighbours = new Set([own.name, ...mutual.map((peer) => peer.name)]);
  let chosen: ViewDecision | undefined;
  let best = own;
  for (const peer of mutual) {
    const { decision } = peer;
    if (decision === undefined || decision.hops >= HOPS_MAX || decision.former === own.name)
      continue;
    const { former, hops } = decision;
    // A neighbour ranks higher if it relays a hub that we cannot reach, unless that hub excludes itself.
    const isOut = decision.excluded.flat().includes(former);
    const passesOn = hops === 1 && !neighbours.has(former) && !isOut;
    const size = peer.hears.size + (passesOn ? 0.5 : 0);
    const rank = { isHolder: isHolder(peer), size, decides: hops === 0, name: peer.name };
    if (!isBetterHub(rank, best)) continue;
    chosen = { ...decision, hops: hops + 1 };
    best = rank;
  }
  return chosen;
}

function isBetterHub(a: HubRank, b: HubRank): boolean {
  if (!a.isHolder !== !b.isHolder) return a.isHolder === true;
  if (a.size !== b.size) return a.size > b.size;
  if (a.decides !== b.decides) return a.decides;
  return a.name < b.name;
}

/**
 * The DC of the latest term among quorate peers. The coordinator of a partition without quorum also
 * advertises itself, but is not a DC.
 */
export function latestDc(heard: Iterable<HeardPeer>): string {
  let latest = { dc: "", term: -1 };
  for (const { advert } of heard) {
    if (advert.quorate && advert.dc !== "" && advert.term > latest.term) latest = advert;
  }
  return latest.dc;
}
