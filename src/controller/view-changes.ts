import type { Membership } from "../membership/membership.ts";
import type { PeerEvent } from "../model/cluster/peer.ts";
import { isQuorate } from "./contracts/node-facts.ts";
import type { ThisNode } from "./contracts/this-node.ts";
import type { ActiveDefinition } from "./definition/active-definition.ts";
import type { ClusterDefinition } from "./definition/cluster-definition.ts";
import { peersWithNewerDefinition, updateOutdatedPeers } from "./definition/definition-gossip.ts";
import type { Fencing } from "./fencing/fencing.ts";
import { handleNameConflict, heardElsewhere } from "./peers/duplicate-name.ts";
import { heardOlderPeer } from "./peers/older-peers.ts";
import { restartWithHigherIncarnation } from "./peers/outlived-node.ts";
import type { Peers } from "./peers/peers.ts";

/** Handles an event from the messaging layer about a peer, a link or this node. */
export function peerEvent(
  node: ThisNode,
  peers: Peers,
  definition: ClusterDefinition,
  fencing: Fencing,
  event: Exclude<PeerEvent, { kind: "message" }>,
): void {
  if (event.kind === "link") {
    peers.links.set(event.node, event.link, event.up, node.wall());
    node.out.push({ kind: "changed" });
    return;
  }
  if (event.kind === "mute") {
    peers.links.setMute(event.isMute, !peers.listening.hasBegun);
    peers.listening.begin(node.now);
    node.out.push({ kind: "changed" });
    const why = event.isMute ? "cannot send on any link" : "can send to the others again";
    node.events.add("coordinator", { kind: "replan", reason: `this node ${why}` });
    return;
  }
  if (event.kind === "name-conflict") {
    handleNameConflict(node, peers.links, event);
    return;
  }
  if (event.kind === "outlived") {
    restartWithHigherIncarnation(node, event);
    return;
  }
  if (event.kind === "elsewhere") {
    heardElsewhere(node, peers.links, event);
    return;
  }
  if (event.kind === "unreadable" && event.isOlder)
    heardOlderPeer(node, peers, definition.store, event.node);
  peers.lastContacts.take(event);
  if (event.kind === "unreadable") {
    node.out.push({ kind: "changed" });
    return;
  }
  if (event.kind === "self-paused") fencing.delays.paused();
  if (fencing.fencedPeers.isEcho(event)) return;
  if (event.kind === "peer-up") peers.incarnations.set(event.node, event.incarnation);

  if (event.kind === "peer-advert" && isOfOwnDefinition(node, peers.membership, event)) {
    node.events.add("membership", { kind: "peer", event });
    return;
  }
  const wasOutdated =
    peersWithNewerDefinition(node, peers.membership, definition.active).length > 0;
  node.events.add("membership", { kind: "peer", event });
  node.events.later(() => {
    if (event.kind !== "peer-down") updateOutdatedPeers(node, peers.membership, definition.news);
    compareDefinitions(node, peers.membership, definition.active, fencing, wasOutdated);
  });
}

/** Like `peerEvent` for each event, but forms a single view at the end. */
export function peersLost(
  node: ThisNode,
  peers: Peers,
  definition: ClusterDefinition,
  fencing: Fencing,
  events: readonly PeerEvent[],
): void {
  for (const event of events) {
    if (event.kind === "link") peers.links.set(event.node, event.link, event.up, node.wall());
    else peers.lastContacts.take(event);
  }
  node.out.push({ kind: "changed" });
  const downs = events.filter(
    (event) => event.kind === "peer-down" && !fencing.fencedPeers.isEcho(event),
  );
  const wasOutdated =
    peersWithNewerDefinition(node, peers.membership, definition.active).length > 0;
  node.events.add("membership", { kind: "losses", events: downs });
  node.events.later(() => {
    compareDefinitions(node, peers.membership, definition.active, fencing, wasOutdated);
  });
}

/** Whether the peer used the same definition as this node both before and in this advertisement. */
function isOfOwnDefinition(
  node: ThisNode,
  membership: Membership,
  { node: name, advert }: Extract<PeerEvent, { kind: "peer-advert" }>,
): boolean {
  const own = node.cib.definition?.version ?? 0;
  return advert.definitionVersion === own && membership.definitionVersionOf(name) === own;
}

/** Plans again when the first peer with a newer definition appears or the last one disappears. */
function compareDefinitions(
  node: ThisNode,
  membership: Membership,
  activeDefinition: ActiveDefinition,
  fencing: Fencing,
  wasOutdated: boolean,
): void {
  if (peersWithNewerDefinition(node, membership, activeDefinition).length > 0 === wasOutdated)
    return;
  if (!wasOutdated && !isQuorate(node)) fencing.open.withdrawAutomatic();
  const who = wasOutdated ? "no other node now" : "another node";
  node.events.add("coordinator", { kind: "replan", reason: `${who} uses a newer definition` });
}
