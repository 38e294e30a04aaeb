import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { warning } from "../../health/warning.ts";
import { type BootServices, startedAtBoot } from "../../model/agents/boot-services.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

/**
 * Detects managed services that a host also starts at boot. Such a service runs twice until the node joins and is
 * ordered to stop it. Each node reports these services in a transient attribute, so that status shows them
 * everywhere and the policy engine probes them first.
 */

/** The services that this host starts at boot. */
export class BootStarts {
  services: BootServices = new Map();
}

/** To be called when the machine's services or the definition have changed. */
export function noteBootStarts(node: ThisNode, executor: OrderExecutor, boots: BootStarts): void {
  const { definition } = node;
  const isWitness = definition.nodes.find(({ name }) => name === node.self)?.role === "witness";
  const found = isWitness ? [] : startedAtBoot(definition.policy, boots.services);
  node.records.enforce(RECORDS.startedAtBoot, found, executor.attributes());
}

/** One warning for each unit, with all the nodes that start it. */
export function bootWarnings(
  node: NodeFacts,
  status: CollectedStatus,
  executor: OrderExecutor,
): StatusWarning[] {
  const units = new Map<string, { resources: readonly string[]; nodes: string[] }>();
  for (const name of [...node.members().keys()].sort()) {
    const isSelf = name === node.self;
    const attributes = isSelf ? executor.attributes() : status.get(name)?.attributes;
    for (const { unit, resources } of reportOf(attributes, RECORDS.startedAtBoot) ?? []) {
      const known = units.get(unit) ?? { resources, nodes: [] };
      units.set(unit, { ...known, nodes: [...known.nodes, name] });
    }
  }
  return [...units].map(([unit, values]) => warning("STARTED_AT_BOOT", { unit, ...values }));
}
