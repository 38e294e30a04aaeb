import { note } from "../../core/note.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Key in the state directory under which the last incarnation is kept. */
export const INCARNATION_KEY = "incarnation";

/** Equals DAEMON_EXIT.failed: systemd restarts the daemon at once. */
const START_AGAIN = 1;

/** Writes that do not come from Raft have negative tokens. */
const TOKEN = -2;

/**
 * Peers know a higher incarnation of this node and ignore it until it exceeds that one. This
 * happens after a reinstallation with a clock that was behind, or after restoring a snapshot.
 */
export function restartWithHigherIncarnation(
  node: ThisNode,
  { incarnation }: Extract<PeerEvent, { kind: "outlived" }>,
): void {
  const bytes = new TextEncoder().encode(String(incarnation));
  node.out.push({ kind: "persist", token: TOKEN, writes: [{ key: INCARNATION_KEY, bytes }] });
  const reason =
    "the other nodes know a later start of this node (its clock was behind, or the machine was restored from a snapshot), so the daemon restarts";
  node.out.push(note("warn", "outlived", reason, { incarnation }));
  node.out.push({ kind: "exit", code: START_AGAIN, reason });
}
