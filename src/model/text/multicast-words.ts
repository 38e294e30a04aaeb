/** Describes reachable nodes that do not receive this node's multicast frames. */
export function multicastMissedWords(nodes: readonly string[], group: string): string {
  const sorted = [...nodes].sort().join(", ");
  const [does, gets] =
    nodes.length === 1
      ? ["does", "it also gets a copy at its own address"]
      : ["do", "they also get copies at their own addresses"];
  return `${sorted} ${does} not receive what this node sends to the multicast group ${group}; ${gets}`;
}

export const MULTICAST_HINT =
  "a switch with IGMP snooping needs a querier, and a firewall must allow the group; or set `messaging: { transport: unicast }`";
