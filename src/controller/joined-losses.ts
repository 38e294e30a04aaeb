import type { PeerEvent } from "../model/cluster/peer.ts";
import type { NodeInput } from "./contracts/node-io.ts";

/**
 * Takes the next input out of the queue; losses that wait there in a row as one. A node that is cut off loses all
 * others in a moment, and must let go as soon among 64 as among 3: it has no time for a view after each.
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

/** Of a node, or of a link to it. A goodbye or a restart is no loss, and has a view of its own. */
function isSilence(event: PeerEvent): boolean {
  return event.kind === "link"
    ? !event.up
    : event.kind === "peer-down" && event.reason === "silent";
}
