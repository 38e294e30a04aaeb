import type { Membership } from "../../membership/membership.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "./active-definition.ts";

/*
 * Spreads the committed definition to nodes that have missed it.
 *
 * Nodes may have been added while a node was down, or in changes that it lost in a power failure.
 * It rejects their frames and cannot join their view, so a DC among them cannot update it. Under an
 * old two-node definition it would even fence its only known peer. A node that it does know
 * therefore sends it the definition.
 */

/** Sends the definition to each reachable node outside the view that uses an older one. */
export function updateOutdatedPeers(
  node: ThisNode,
  membership: Membership,
  definitionNews: DefinitionNews,
): void {
  const { definition } = node.cib;
  if (definition === undefined) return;
  const { version, text } = definition;
  for (const [name, theirs] of membership.definitionVersions()) {
    if (theirs >= version || node.view?.members.includes(name) === true) continue;
    const told = `${node.incarnations.get(name) ?? 0} ${version}`;
    if (definitionNews.told.get(name) === told) continue;
    definitionNews.told.set(name, told);
    node.send(name, { t: "definition", version, text, epoch: definitionNews.epoch });
  }
}

/**
 * The reachable nodes with a newer definition. It may omit this node, so until it arrives, they may
 * be running this node's resources.
 */
export function peersWithNewerDefinition(
  node: NodeFacts,
  membership: Membership,
  activeDefinition: ActiveDefinition,
): string[] {
  const own = Math.max(node.cib.definition?.version ?? 0, activeDefinition.heardVersion);
  return membership.nodesBeyond(own).sort();
}

/** The pending notifications about changes of the CIB and the definition. */
export class DefinitionNews {
  /** The incarnation of each outdated peer and the version that was sent to it. */
  readonly told = new Map<string, string>();
  /** The definition in force may be older than the newest committed one: `ReplicatedCib.isCurrent`. */
  isUnconfirmed = false;
  /** The membership has yet to learn the excused voters. */
  haveVotersChanged = false;
  /** The awaited peers as the membership last learned them, in JSON. */
  awaited = "";
  /** The epoch of the CIB. */
  epoch = "";
}
