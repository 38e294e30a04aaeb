import type { Membership } from "../../membership/membership.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "./active-definition.ts";

/*
 * News of the definition for who has missed it.
 *
 * A node works by the last definition that it knows to be committed. While it was down, or lost the
 * last of its memory with its power, nodes may have been added that it has never heard of: it takes
 * none of their frames, they let it into no view, and a DC among them cannot tell it anything. By an
 * old definition of two nodes it would even fence the one that it knows. A node that knows both informs it.
 */

/** Tells every node that is heard, is in no view of ours and works by an older definition than ours. */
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
    node.send(name, { t: "definition", version, text });
  }
}

/**
 * Heard nodes that work by a newer definition than this one: it may leave this node out, or be about to
 * arrive. Until that is known they may do what this node believes to be its own.
 */
export function peersWithNewerDefinition(
  node: NodeFacts,
  membership: Membership,
  activeDefinition: ActiveDefinition,
): string[] {
  const own = Math.max(node.cib.definition?.version ?? 0, activeDefinition.heardVersion);
  return membership.nodesBeyond(own).sort();
}

/** What this node has under way with changes of the CIB and of the definition in it. */
export class DefinitionNews {
  /** Which definition each peer was told of that works by an older one, and in which of its incarnations. */
  readonly told = new Map<string, string>();
  /** The definition in force may be older than the newest committed one: `ReplicatedCib.isCurrent`. */
  isUnconfirmed = false;
  /** The membership is to be told which votes do not count. */
  haveVotersChanged = false;
}
