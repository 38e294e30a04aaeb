import type { PeerEvent } from "../model/cluster/peer.ts";
import type { NodeInput } from "./contracts/node-io.ts";

/**
 * Dequeues the next input, merging consecutive losses into one. An isolated node loses all peers at
 * once; forming a view after each loss would delay its stops in a large cluster.
 */
export function takeNext(queue: NodeInput[]): NodeInput | undefined {
  const events: PeerEvent[] = [];
  for (const input of queue) {
    if (input.kind !== "peer" || !isSilence(input.event)) break;
    events.push(input.event);
  }
  if (events.filter(({ kind }) => kind === "peer-down").length < 2) return queue.shift();
  queue.splice(0, events.length);
  return { kind: "losses", events };
}

/** Whether a node or link fell silent. A goodbye or a restart gets a view of its own. */
function isSilence(event: PeerEvent): boolean {
  return event.kind === "link"
    ? !event.up
    : event.kind === "peer-down" && event.reason === "silent";
}
