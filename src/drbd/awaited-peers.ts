import { resourceIdOf } from "../model/definition/instance-id.ts";
import type { NodeReport, StatusReport } from "../model/reports/status-report.ts";

/**
 * Why the fence-peer handler must not record anything yet; undefined if it may. `hosts` are DRBD's names for the
 * peers. If they match no node, any other node could be the peer.
 */
export function reasonToWait(status: StatusReport, hosts: readonly string[]): string | undefined {
  if (status.dc === null || status.isOwnView) return "this node has no quorum or no DC";
  const others = status.nodes.filter(({ name, role }) => name !== status.node && role === "full");
  const named = others.filter(({ name }) => hosts.map(shortName).includes(shortName(name)));
  const peers = named.length > 0 ? named : others;
  const lost = peers.find(({ state }) => state === "unclean");
  return lost && `${lost.name} is lost, and not fenced yet`;
}

/** Whether a node that does not report may still be the primary of this primitive. */
export function mayPeerBeActive({ nodes, dc }: StatusReport, id: string): boolean {
  const mayRun = ({ state, why }: NodeReport): boolean =>
    ["unclean", "pending"].includes(state) ||
    why?.code === "RESTARTING" ||
    (why?.code === "LEFT" && (why.active ?? []).map(resourceIdOf).includes(id));
  return dc === null || nodes.some((node) => node.role === "full" && mayRun(node));
}

function shortName(host: string): string {
  return host.toLowerCase().replace(/\..*/, "");
}
