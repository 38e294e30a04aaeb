import type { AgentCommand } from "../../model/agents/operation.ts";
import { type AgentTrace, traceAttribute, tracesIn } from "../../model/cluster/agent-trace.ts";
import type { CibCommand } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";

/** Marks an agent command for tracing if an operator has requested that. */
export function asTraced(node: NodeFacts, command: AgentCommand): AgentCommand {
  const { attributes } = node.cib;
  if (attributes === undefined || command.action === "meta-data") return command;
  const resource = resourceIdOf(command.resource);
  const isMeant = ({ operation, ...trace }: AgentTrace) =>
    trace.resource === resource && [undefined, command.action].includes(operation);
  return tracesIn(attributes, node.wall()).some(isMeant) ? { ...command, trace: true } : command;
}

/** The commands that delete expired traces from the CIB. */
export function expiredTraces(node: NodeFacts): CibCommand[] {
  const { attributes } = node.cib;
  const now = node.wall();
  return tracesIn(attributes, 0)
    .filter(({ expires }) => expires <= now)
    .map(({ resource }) => ({ kind: "set-attribute", name: traceAttribute(resource) }));
}
