import type { WallTime } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { Definition, NoQuorumPolicy } from "../../model/definition/definition.ts";
import { isActing, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import { peersWithNewerDefinition } from "../definition/definition-gossip.ts";
import { awaitsRecords } from "../fencing/departures.ts";
import type { FencingState } from "../fencing/fencing-state.ts";
import { withProperty } from "../settings/cluster-properties.ts";
import { untilFenced } from "../settings/fencing-priority.ts";
import { underArbitration } from "../settings/quorum-policy.ts";
import { acceptsTwoOwners, hasRegister } from "../settings/voting-rules.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { CutOff } from "./cut-off.ts";
import type { LinkTable } from "./link-table.ts";
import type { Peers } from "./peers.ts";
import { nodesStillReleasing } from "./release-time.ts";
import { awaitsRestart } from "./restart-grace.ts";
import { awaitsReunion } from "./short-reunions.ts";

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
  return unlessAlone(node, peers, activeDefinition, underArbitration(definition, view, inForce));
}

/**
 * The effective no-quorum-policy. `ignore` becomes `stop` if a newer definition may omit this node.
 * It becomes `freeze` if the node cannot send, since its peers may be alive, or has lost its state,
 * since it does not know which resources an operator stopped, or waits for a peer that may have taken over.
 */
export function noQuorumPolicyOf(
  node: NodeFacts,
  membership: Membership,
  links: LinkTable,
  cutOff: CutOff,
  activeDefinition: ActiveDefinition,
): NoQuorumPolicy {
  const { noQuorumPolicy } = node.definition.choices;
  if (cutOff.until !== undefined && keepsResources(noQuorumPolicy) && !isQuorate(node))
    return "stop";
  if (noQuorumPolicy !== "ignore" || isQuorate(node)) return noQuorumPolicy;
  if (peersWithNewerDefinition(node, membership, activeDefinition).length > 0) return "stop";
  return links.isMute || activeDefinition.isStateLost || mayBeReplaced(node) ? "freeze" : "ignore";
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

function unlessAlone<Policy extends { readonly policy: Definition["policy"] }>(
  node: NodeFacts,
  peers: Peers,
  activeDefinition: ActiveDefinition,
  inForce: Policy,
): Policy {
  const policy = noQuorumPolicyOf(
    node,
    peers.membership,
    peers.links,
    peers.cutOff,
    activeDefinition,
  );
  if (policy === node.definition.choices.noQuorumPolicy) return inForce;
  return { ...inForce, policy: withProperty(inForce.policy, "no-quorum-policy", policy) };
}

/** Whether planning is suspended. */
export function mustWait(
  node: NodeFacts,
  peers: Peers,
  activeDefinition: ActiveDefinition,
  status: CollectedStatus,
  fencing: FencingState,
): boolean {
  const { view } = node;
  const { by } = node;
  if ((!isActing(node) && !activeDefinition.committed) || activeDefinition.leftOutBy !== undefined)
    return true;
  if (activeDefinition.isDisputed) return true;
  // The view gained or lost quorum in this step, so the coordinator role must be updated first.
  if (by !== undefined && by.acting === view?.quorum.quorate) return true;
  return awaitsRecords(node, fencing) || awaitsLost(node, peers, status);
}

/** Whether a lost node may still be running resources, or is about to return. */
export function awaitsLost(node: NodeFacts, peers: Peers, status: CollectedStatus): boolean {
  return (
    peers.arbitration.isDeciding() ||
    awaitsRestart(peers.restarts) ||
    awaitsReunion(node, peers.reunions) ||
    nodesStillReleasing(node, peers.takeovers, status).length > 0
  );
}
