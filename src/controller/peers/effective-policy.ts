import type { WallTime } from "../../core/units.ts";
import type { NoQuorumPolicy } from "../../model/definition/definition.ts";
import { isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { peersWithNewerDefinition } from "../definition/definition-gossip.ts";
import { withProperty } from "../settings/cluster-properties.ts";
import { untilFenced } from "../settings/fencing-priority.ts";
import { isBarred, underArbitration } from "../settings/quorum-policy.ts";
import { acceptsTwoOwners, hasRegister } from "../settings/voting-rules.ts";
import type { Peers } from "./peers.ts";

/** The policy that this node uses for planning as the coordinator. */
export function policyNow(
  node: NodeFacts,
  peers: Peers,
  activeDefinition: ActiveDefinition,
  wall: WallTime,
): ReturnType<ActiveDefinition["policy"]> {
  const { view } = node;
  const { definition } = node;
  const inForce = untilFenced(definition, view, activeDefinition.policy(node.cib, wall));
  const arbitrated = underArbitration(definition, view, inForce);
  const policy = noQuorumPolicyOf(node, peers, activeDefinition);
  const isUnchanged = policy === definition.choices.noQuorumPolicy && !view?.isWaiting;
  if (isUnchanged) return arbitrated;
  return { ...arbitrated, policy: withProperty(arbitrated.policy, "no-quorum-policy", policy) };
}

/**
 * The effective no-quorum-policy. A node that knows that the others continue without it stops its resources.
 * `ignore` also becomes `stop` if a newer definition may omit this node. It becomes `freeze` if the node cannot
 * send, since its peers may be alive, or has lost its state, since it does not know which resources an operator
 * stopped, or waits for a peer that may have taken over, or has not been admitted (`acting-limits.ts`).
 */
export function noQuorumPolicyOf(
  node: NodeFacts,
  { membership, links, cutOff, ownReport }: Peers,
  activeDefinition: ActiveDefinition,
): NoQuorumPolicy {
  const { noQuorumPolicy } = node.definition.choices;
  if (node.view?.isWaiting) return "stop";
  if (cutOff.until !== undefined && keepsResources(noQuorumPolicy) && !isQuorate(node))
    return "stop";
  if (noQuorumPolicy !== "ignore" || isQuorate(node)) return noQuorumPolicy;
  if (peersWithNewerDefinition(node, membership, activeDefinition).length > 0) return "stop";
  const isUnsure = links.isMute || activeDefinition.isStateLost || mayBeReplaced(node);
  if (isUnsure) return "freeze";
  return ownReport.startsNothing(node) && !isBarred(node.definition, node.view)
    ? "freeze"
    : "ignore";
}

function mayBeReplaced({ view, definition }: NodeFacts): boolean {
  const reason = view?.quorum.reason;
  // The tie-breaker is not asked during this wait, and may have chosen the other side.
  if (reason === "waiting-for-all") return hasRegister(definition);
  return reason === "may-be-outdated" && !acceptsTwoOwners(definition);
}

function keepsResources(policy: NoQuorumPolicy): boolean {
  return policy === "ignore" || policy === "freeze";
}
