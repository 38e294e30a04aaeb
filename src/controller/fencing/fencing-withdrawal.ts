import { openFencing } from "../../cib/away-nodes.ts";
import { proofOf, switchesPower } from "../../fencing/device-use.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { FencingState } from "./fencing-state.ts";

/**
 * Withdraws the waiting fencings of nodes that have rejoined. If a node has restarted, fencings in progress are
 * withdrawn too, because they would end the new incarnation.
 */
export function withdrawForRejoined(
  node: ThisNode,
  fencing: FencingState,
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
    const { uncommitted } = fencing;
    for (let at = uncommitted.length - 1; at >= 0; at--) {
      const entry = uncommitted[at];
      // An uncommitted result no longer describes a node that has returned.
      if (entry?.record.target !== target) continue;
      if (entry.proposed) {
        entry.isBack = entry.record.action !== "on";
        continue;
      }
      uncommitted.splice(at, 1);
      entry.dropped();
    }
  }
}

/** A node that returns in the incarnation that was verified off has never lost its power. */
function distrustIfSurvived(node: ThisNode, fencing: FencingState, target: string): void {
  const record = openFencing(node.cib.fencing, target);
  if (!isDc(node) || record?.device === undefined) return;
  if (record.incarnation !== node.members().get(target)) return;
  const used = record.device.split(" + ");
  const devices = withAgentFacts(node, fencing).devices.filter(
    (each) => used.includes(each.name) && switchesPower(each) && proofOf(each) === "state",
  );
  if (devices.length === 0) return;
  // A delayed frame can bring a dead node back into the view.
  fencing.liveness.challenge(node, target, 0, (isAlive) => {
    for (const { name } of isAlive ? devices : []) fencing.trust.distrust(node, name, target);
    fencing.checks.repeat(node, target);
  });
}

/** Withdraws fencings that the newest plan no longer needs, unless another request has the same target. */
export function dropUnwanted(node: ThisNode, fencing: FencingState, keys: readonly string[]): void {
  const requests = [...fencing.asked.values()];
  const unwanted = (request: { readonly key: string }) => keys.includes(request.key);
  for (const target of new Set(requests.filter(unwanted).map((request) => request.target))) {
    if (!requests.filter((request) => request.target === target).every(unwanted)) continue;
    const why = `the fencing of ${target} is no longer needed`;
    node.events.add("fencer", { kind: "withdraw", target, why });
  }
}

/** Withdraws all waiting fencings except manual ones, because the other nodes may be serving without this one. */
export function dropAllWaiting(node: ThisNode, fencing: FencingState): void {
  const requests = [...fencing.asked.values()].filter((request) => request.byHand !== true);
  const keys = requests.map(({ key }) => key);
  dropUnwanted(node, fencing, keys);
}

function hasOutlived(node: NodeFacts, fencing: FencingState, target: string): boolean {
  const current = node.members().get(target) ?? 0;
  const requests = [...fencing.asked.values()].filter((asked) => asked.target === target);
  return requests.every(({ incarnation }) => incarnation !== undefined && incarnation < current);
}
