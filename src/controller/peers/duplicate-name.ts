import { note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import { warning } from "../../health/warning.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { LinkTable } from "./link-table.ts";

/** Equals DAEMON_EXIT.stayDown: systemd does not restart the daemon. */
export const STAY_DOWN = 100;

/**
 * Handles another daemon with this node's name, caused by a cloned disk or a wrong `--node`. Peers
 * accept only the daemon that started later, which shows a warning in its status. The earlier one
 * exits and stays down, and its guardian stops its resources.
 */
export function handleNameConflict(
  node: ThisNode,
  links: LinkTable,
  event: Extract<PeerEvent, { kind: "name-conflict" }>,
): void {
  links.namesake = { address: event.address, at: node.wall() };
  node.out.push({ kind: "changed" });
  if (!event.superseded) return;
  const reason = `another daemon was started as ${node.self} after this one, at ${event.address}: the cluster works with that one, so this one stops its resources and stays down`;
  const hint = `give each host its own name with --node; and if there is no daemon at ${event.address}, this host's clock or state directory was rolled back`;
  node.out.push(note("error", "superseded", reason, { address: event.address, hint }));
  node.out.push({ kind: "exit", code: STAY_DOWN, reason, guardMs: 0 });
}

/** How long the warning lasts after the other daemon was last heard. */
const WARN_MS: Millis = 10 * 60_000;

/** The warning on the surviving daemon; undefined if there was no recent conflict. */
export function nameConflictWarning(node: NodeFacts, links: LinkTable): StatusWarning | undefined {
  const met = links.namesake;
  if (met === undefined || node.wall() - met.at > WARN_MS) return undefined;
  const values = { node: node.self, address: met.address, agoMs: node.wall() - met.at };
  return warning("NAME_CONFLICT", values, { node: node.self });
}

/** Records ignored frames from an unexpected address: a copy of this cluster, or a moved node. */
export function heardElsewhere(
  node: ThisNode,
  links: LinkTable,
  { node: name, address }: Extract<PeerEvent, { kind: "elsewhere" }>,
): void {
  if (links.elsewhere.get(name)?.address !== address) {
    const { message, hint } = warning("HEARD_ELSEWHERE", { node: name, address });
    node.out.push(note("warn", "heard-elsewhere", message, { node: name, address, hint }));
  }
  links.elsewhere.set(name, { address, at: node.wall() });
  node.out.push({ kind: "changed" });
}

/** Warns of the nodes that were recently heard from an unexpected address. */
export function elsewhereWarnings(node: NodeFacts, links: LinkTable): StatusWarning[] {
  return [...links.elsewhere.keys()].flatMap((name) => {
    const address = links.elsewhereNow(name, node.wall());
    if (address === undefined) return [];
    return warning("HEARD_ELSEWHERE", { node: name, address }, { node: name });
  });
}
