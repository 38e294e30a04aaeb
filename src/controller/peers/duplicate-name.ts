import { note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import { warning } from "../../model/text/warning-words.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { LinkTable } from "./link-table.ts";

/** As DAEMON_EXIT.stayDown: systemd does not start it again, a person must look. */
const STAY_DOWN = 100;

/**
 * Another daemon runs under this node's name: a cloned disk, or a wrong `--node`. The peers heed
 * the one that was started later and no longer hear the other, so that one must not run anything any
 * more: it ends at once and stays down, and its guardian stops what it ran. The later one says in
 * its status that it has displaced somebody.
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

/** For so long after it was last heard a namesake is warned of. */
const WARN_MS: Millis = 10 * 60_000;

/** The warning of the one that continues; undefined if no namesake was heard lately. */
export function nameConflictWarning(node: NodeFacts, links: LinkTable): StatusWarning | undefined {
  const met = links.namesake;
  if (met === undefined || node.wall() - met.at > WARN_MS) return undefined;
  const values = { node: node.self, address: met.address, agoMs: node.wall() - met.at };
  return warning("NAME_CONFLICT", "error", values, { node: node.self });
}

/** A copy of this cluster, or a node that has moved: what it says is not heeded. */
export function heardElsewhere(
  node: ThisNode,
  links: LinkTable,
  { node: name, address }: Extract<PeerEvent, { kind: "elsewhere" }>,
): void {
  if (links.elsewhere.get(name)?.address !== address) {
    const { message, hint } = warning("HEARD_ELSEWHERE", "warn", { node: name, address });
    node.out.push(note("warn", "heard-elsewhere", message, { node: name, address, hint }));
  }
  links.elsewhere.set(name, { address, at: node.wall() });
  node.out.push({ kind: "changed" });
}

/** Those that were heard lately. */
export function elsewhereWarnings(node: NodeFacts, links: LinkTable): StatusWarning[] {
  return [...links.elsewhere.keys()].flatMap((name) => {
    const address = links.elsewhereNow(name, node.wall());
    if (address === undefined) return [];
    return warning("HEARD_ELSEWHERE", "warn", { node: name, address }, { node: name });
  });
}
