import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "../definition/replicated-cib.ts";
import { STAY_DOWN } from "./duplicate-name.ts";
import type { LastContacts } from "./node-contact.ts";
import { hasCompletedUpgrade } from "./peer-versions.ts";
import type { Peers } from "./peers.ts";

/**
 * Handles a peer with a release before 0.4. Messaging ignores its frames, so both sides act as after a broken link.
 *
 * In a cluster that never completed the upgrade to 0.4, a starting daemon has skipped a release. It exits, because the
 * two sides would otherwise compete for the resources. The others see a crashed daemon: the guardian stops the resources
 * at once, and the watchdog stays armed only if any are active.
 */
export function heardOlderPeer(
  node: ThisNode,
  { listening, lastContacts }: Peers,
  store: ReplicatedCib,
  peer: string,
): void {
  // A daemon that has just started has not applied the end of its log yet.
  if (listening.isStarting(node.now) && !hasCompletedUpgrade(store.cibAtLogEnd())) {
    const reason = `${peer} runs a release before 0.4, which cannot form a cluster with this one: install 0.4 on ${node.self} and start it, upgrade all other nodes to 0.4, and then install this release on one node at a time`;
    node.out.push(note("error", "release-skipped", reason, { peer }));
    node.out.push({ kind: "exit", code: STAY_DOWN, reason, guardMs: 0 });
  } else if (!lastContacts.unreadable(peer, node.now)?.isOlder) {
    const { message, hint } = warning("RELEASE_TOO_OLD", { node: peer });
    node.out.push(note("error", "release-too-old", message, { peer, hint }));
  }
}

/** Warns of the nodes that were recently heard with a release before 0.4. */
export function olderPeerWarnings(node: NodeFacts, lastContacts: LastContacts): StatusWarning[] {
  return node.definition.nodes
    .filter(({ name }) => lastContacts.unreadable(name, node.now)?.isOlder)
    .map(({ name }) => warning("RELEASE_TOO_OLD", { node: name }, { node: name }));
}
