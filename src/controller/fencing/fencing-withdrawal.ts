import { openFencing } from "../../cib/away-nodes.ts";
import { proofOf, switchesPower } from "../../fencing/device-use.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { withAgentFacts } from "../settings/fencer-settings.ts";
import type { FencingState } from "./fencing-state.ts";

/**
 * A node is a member again: fencings of it that only wait are not wanted any more. In a later incarnation than
 * the one that was to be ended, no others either: they would end what has just come.
 */
export function memberCame(node: ThisNode, fencing: FencingState, names: readonly string[]): void {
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
      // A result that could not be delivered says nothing of what has happened.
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

/** The newest plan does not want these any more, of which some may only wait; who else wants one gets it. */
export function dropUnwanted(node: ThisNode, fencing: FencingState, keys: readonly string[]): void {
  const wishes = [...fencing.asked.values()];
  const unwanted = (wish: { readonly key: string }) => keys.includes(wish.key);
  for (const target of new Set(wishes.filter(unwanted).map((wish) => wish.target))) {
    if (!wishes.filter((wish) => wish.target === target).every(unwanted)) continue;
    const why = `the fencing of ${target} is no longer needed`;
    node.events.add("fencer", { kind: "withdraw", target, why });
  }
}

/** Others may have left this node out, and serve: none is wanted but what a person asked for. */
export function dropAllWaiting(node: ThisNode, fencing: FencingState): void {
  const wishes = [...fencing.asked.values()].filter((wish) => wish.byHand !== true);
  const keys = wishes.map(({ key }) => key);
  dropUnwanted(node, fencing, keys);
}

function hasOutlived(node: NodeFacts, fencing: FencingState, target: string): boolean {
  const current = node.members().get(target) ?? 0;
  const wishes = [...fencing.asked.values()].filter((asked) => asked.target === target);
  return wishes.every(({ incarnation }) => incarnation !== undefined && incarnation < current);
}
