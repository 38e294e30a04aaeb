import { coordinatorOf } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { TimelineSync } from "../timeline/timeline-sync.ts";

/** Writes entries that have become certain to disk. */
export function keepCertain(node: ThisNode, sharing: TimelineSync): void {
  const entries = sharing.takeCertain();
  if (entries.length > 0) node.out.push({ kind: "keep-timeline", entries });
}

/** Before the daemon exits: when a whole cluster is stopped, only the last node knows how it ended. */
export function keepTimelineAtExit(node: ThisNode, sharing: TimelineSync): void {
  sharing.end(coordinatorOf(node));
  const entries = sharing.takeCertain();
  if (entries.length > 0) node.out.unshift({ kind: "keep-timeline", entries });
}
