import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ClusterDefinition } from "../definition/cluster-definition.ts";
import type { Fencing } from "../fencing/fencing.ts";
import type { Grace } from "../grace/grace.ts";
import { isSpared } from "../grace/silences.ts";
import type { Leadership } from "../leadership/node-leadership.ts";
import type { Peers } from "../peers/peers.ts";
import { nodesStillReleasing } from "../peers/release-waits.ts";
import { awaitsRestart } from "../peers/restart-grace.ts";
import type { Planning } from "../planning/node-planning.ts";

/** The state of the node that the rules of the grace period (`grace/grace.ts`) read. */
export interface GraceParts {
  readonly node: ThisNode;
  readonly grace: Grace;
  readonly peers: Peers;
  readonly leadership: Leadership;
  readonly definition: ClusterDefinition;
  readonly planning: Planning;
  readonly fencing: Fencing;
}

/** Tells the timeline which unfenced nodes are being given time to stop their resources. */
export function noteReleaseWait({ node, grace, peers, planning }: GraceParts): void {
  if (!isDc(node) || node.definition.choices.fencingEnabled) return;
  const { status } = planning.coordinator;
  const lost = grace.waits(node, status).silent.filter((each) => !isSpared(node, each));
  const nodes =
    lost.length > 0
      ? lost.map(({ name }) => name)
      : nodesStillReleasing(node, peers.releaseWaits, status);
  node.incidents.awaitsRelease(nodes, node.wall());
}

/** Whether this node will fence that peer, or recover its resources, once it is lost. */
export function isResponsibleFor({ node, peers }: GraceParts, name: string): boolean {
  if (node.by === undefined || peers.restarts.awaited.has(name)) return false;
  return isDc(node) || node.view?.quorum.needsDismissal.includes(name) === true;
}

/** This node's grace is running, and not because of its own goodbye or a peer's announced restart. */
export function isCutOff({ node, grace, peers, leadership }: GraceParts): boolean {
  if (leadership.leave.saidGoodbye) return false;
  return grace.ownUntil(node) !== undefined && !awaitsRestart(peers.restarts);
}
