import { hasTrait } from "../../cib/attribute-traits.ts";
import { note } from "../../core/note.ts";
import { warning } from "../../health/warning.ts";
import type { CibCommand } from "../../model/cluster/cib.ts";
import type { ControlReply } from "../../model/reports/control.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import { fail, ok } from "../contracts/replies.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ReplicatedCib } from "./replicated-cib.ts";

/* The operator's side of `consensus/lost-state.ts`. */

/** Whether a person or an agent asked for the command, as opposed to the cluster's own bookkeeping. */
export function isUserChange(logged: unknown): boolean {
  const command = logged as CibCommand;
  if (command.kind === "remove-overrides") return command.ids.length > 0;
  if (command.kind === "set-attribute") return hasTrait("permanent", command.name, "requested");
  return ["apply-definition", "set-override", "set-ticket"].includes(command.kind);
}

/** The nodes that are known to lack their state, while there is no DC to restore it. */
function waitingNodes({ self, election }: NodeFacts, { lost }: ReplicatedCib): string[] {
  if (election.leader !== undefined) return [];
  return [...(lost.required === undefined ? [] : [self]), ...lost.peers()].sort();
}

export function stateWarnings(node: NodeFacts, store: ReplicatedCib): StatusWarning[] {
  const nodes = waitingNodes(node, store);
  if (nodes.length === 0) return [];
  const absent = node.definition.nodes
    .filter(({ name, votes }) => votes > 0 && !node.members().has(name))
    .map(({ name }) => name);
  return [warning("STATE_LOST", { nodes, absent })];
}

/** Handles `paceline node recover` for all members of the view. */
export function recover(node: ThisNode, store: ReplicatedCib, author: string): ControlReply {
  if (waitingNodes(node, store).length === 0) {
    const message = `${node.self} is not waiting for lost state: nothing was changed`;
    return fail("NOT_WAITING", message, "see `paceline status`");
  }
  const nodes = [...node.members().keys()].sort();
  for (const name of nodes) node.send(name, { t: "accept-loss", author });
  return ok({ nodes });
}

export function acceptLoss(node: ThisNode, author: string): void {
  const message = `${author} accepted the loss of stored state: continuing with the newest state that is left`;
  node.out.push(note("warn", "loss-accepted", message, { author }));
  node.events.add("cib", { kind: "accept-loss" });
  node.events.add("coordinator", { kind: "replan", reason: "the loss of state was accepted" });
}
