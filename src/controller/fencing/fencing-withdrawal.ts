import { openFencing } from "../../cib/away-nodes.ts";
import { proofOf, switchesPower } from "../../fencing/device-use.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { Fencing } from "./fencing.ts";

/**
 * Withdraws the waiting fencings of nodes that have rejoined. If a node has restarted, fencings in progress are
 * withdrawn too, because they would end the new incarnation.
 */
export function withdrawForRejoined(
  node: ThisNode,
  fencing: Fencing,
  names: readonly string[],
): void {
  for (const target of names) {
    distrustIfSurvived(node, fencing, target);
    const why = `${target} has joined before it was fenced`;
    node.events.add("fencer", {
      kind: "withdraw",
      target,
      why,
      begun: hasOutlived(node, fencing, target),
    });
    fencing.results.returned(target);
  }
}

/** A node that returns in the incarnation that was verified off has never lost its power. */
function distrustIfSurvived(node: ThisNode, fencing: Fencing, target: string): void {
  const record = openFencing(node.cib.fencing, target);
  if (!isDc(node) || record?.device === undefined) return;
  if (record.incarnation !== node.members().get(target)) return;
  const used = record.device.split(" + ");
  const devices = withAgentFacts(node, fencing.agents).devices.filter(
    (each) => used.includes(each.name) && switchesPower(each) && proofOf(each) === "state",
  );
  if (devices.length === 0) return;
  // A delayed frame can bring a dead node back into the view.
  fencing.liveness.challenge(target, 0, (isAlive) => {
    for (const { name } of isAlive ? devices : []) fencing.trust.distrust(name, target);
    fencing.checks.repeat(target);
  });
}

function hasOutlived(node: NodeFacts, fencing: Fencing, target: string): boolean {
  const current = node.members().get(target) ?? 0;
  const requests = fencing.open.of(target);
  return requests.every(({ incarnation }) => incarnation !== undefined && incarnation < current);
}
