import { coordinatorOf } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { TimelineSync } from "../timeline/timeline-sync.ts";

/** Writes newly confirmed entries to disk. */
export function saveConfirmedEntries(node: ThisNode, sharing: TimelineSync): void {
  const entries = sharing.takeCertain();
  if (entries.length > 0) node.out.push({ kind: "keep-timeline", entries });
}

/** Saves the timeline at exit. When a whole cluster stops, only the last node has the final entries. */
export function keepTimelineAtExit(node: ThisNode, sharing: TimelineSync): void {
  sharing.end(coordinatorOf(node));
  const entries = sharing.takeCertain();
  if (entries.length > 0) node.out.unshift({ kind: "keep-timeline", entries });
}
