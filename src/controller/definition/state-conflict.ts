import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import type { ControlReply } from "../../model/reports/control.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { fail, ok } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { isPlainMajority } from "../settings/quorum-policy.ts";
import type { ReplicatedCib } from "./replicated-cib.ts";

/* The operator's side of two histories that contradict each other (`consensus/takeover.ts`, rule 4). */

/** Whether nothing may be planned, because the other history has as good a claim as this node's. */
export function isStateDisputed(
  node: NodeFacts,
  { lost: { conflicting } }: ReplicatedCib,
): boolean {
  if (conflicting.size === 0) return false;
  return !isPlainMajority(
    node,
    [...node.members().keys()].filter((name) => !conflicting.has(name)),
  );
}

export function conflictWarnings(node: ThisNode, store: ReplicatedCib): StatusWarning[] {
  const others = [...store.lost.conflicting.keys()].sort();
  if (others.length > 0) {
    return [warning("STATE_CONFLICT", { node: node.self, others, canChoose: true })];
  }
  const nodes = store.stalledPeers(node.now);
  return nodes.length === 0 ? [] : [warning("STATE_NOT_ACCEPTED", { nodes })];
}

/** Handles `paceline node choose-state`, which needs no DC. */
export function chooseState(
  node: ThisNode,
  store: ReplicatedCib,
  { node: chosen, author }: { readonly node: string; readonly author: string },
): ControlReply {
  const voters = node.definition.nodes.filter(({ votes }) => votes > 0).map(({ name }) => name);
  if (!voters.includes(chosen)) return fail("UNKNOWN_NODE", `${chosen} is not a node with a vote`);
  if (conflictWarnings(node, store).length === 0) {
    const message = `no node contradicts the state of ${node.self}: nothing was changed`;
    return fail("NOT_WAITING", message, "see `paceline status`");
  }
  const absent = voters.filter((name) => !node.members().has(name)).join(", ");
  if (absent !== "") {
    return fail(
      "NODE_OFFLINE",
      `the choice needs all voters; missing: ${absent}`,
      `start paceline on ${absent}`,
    );
  }
  node.send(chosen, { t: "choose-state", author });
  return ok({ node: chosen });
}

export function keepOwnState(node: ThisNode, author: string): void {
  const message = `${author} chose the state of this node: the other nodes set theirs aside`;
  node.out.push(note("warn", "state-chosen", message, { author }));
  node.events.add("cib", { kind: "choose-state" });
}
