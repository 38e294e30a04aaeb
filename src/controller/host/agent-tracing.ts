import type { AgentCommand } from "../../model/agents/operation.ts";
import { type AgentTrace, traceAttribute, tracesIn } from "../../model/cluster/agent-trace.ts";
import type { CibCommand } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";

/** Says with an agent run whether somebody wants to see what it does. */
export function asTraced(node: NodeFacts, command: AgentCommand): AgentCommand {
  const { attributes } = node.cib;
  if (attributes === undefined || command.action === "meta-data") return command;
  const resource = resourceIdOf(command.resource);
  const isMeant = ({ operation, ...trace }: AgentTrace) =>
    trace.resource === resource && [undefined, command.action].includes(operation);
  return tracesIn(attributes, node.wall()).some(isMeant) ? { ...command, trace: true } : command;
}

/** What takes those out of the CIB whose time is over. */
export function expiredTraces(node: NodeFacts): CibCommand[] {
  const { attributes } = node.cib;
  const now = node.wall();
  return tracesIn(attributes, 0)
    .filter(({ expires }) => expires <= now)
    .map(({ resource }) => ({ kind: "set-attribute", name: traceAttribute(resource) }));
}
