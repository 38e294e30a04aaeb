import { note } from "../../core/note.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** Key in the state directory under which the last incarnation is kept. */
export const INCARNATION_KEY = "incarnation";

/** As DAEMON_EXIT.failed: systemd starts it again at once. */
const START_AGAIN = 1;

/** Writes for this node's own sake have negative tokens. */
const TOKEN = -2;

/**
 * The others know a later incarnation of this node than this one: its clock was behind when it was installed anew,
 * or the whole machine went back to a snapshot. Nobody heeds it until it begins an incarnation above that.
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
