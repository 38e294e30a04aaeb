import {
  type ServiceSettings,
  serviceAttribute,
} from "../../model/definition/service-definition.ts";
import { hasQuorum, type ServiceReport } from "../../model/reports/service-report.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { serviceReports } from "../reports/service-reports.ts";
import { placementsByPrimitive } from "../state/placed-instances.ts";

/**
 * Records a fault, once, for each service that has too few servers at the holder of its address.
 * The holder reports that only after the other nodes have had time to notice it too. If one of them
 * reaches more servers, the address moves there as part of the same incident.
 */
export function noteServices(node: ThisNode, coordinator: Coordinator): void {
  if ((node.definition.services ?? []).length === 0) return;
  const down = downServices(node, coordinator);
  for (const { name: service, working, quorum, quorumWeight, servers, isSorry = false } of down) {
    if (node.incidents.timeline.tellsOf(service)) continue;
    const weight = quorumWeight === undefined ? {} : { weight: quorumWeight.working };
    const figures = { working, servers: servers.length, quorum, ...weight, isSorry };
    // The service failed with the last change of a server, by the holder's clock.
    const wall = node.wall();
    const changed = Math.max(...servers.map(({ since }) => since ?? wall));
    const fact = { code: "SERVICE_FAILED", service, ...figures } as const;
    node.incidents.failed(fact, Math.min(wall, changed));
  }
}

/** The holder still reports enough servers, so the address does not move yet. */
function isWithheld(
  { name, quorum }: ServiceSettings,
  node: string | undefined,
  coordinator: Coordinator,
): boolean {
  const reported = coordinator.status?.get(node ?? "")?.attributes[serviceAttribute(name)];
  return Number(reported) >= quorum;
}

function downServices(node: NodeFacts, coordinator: Coordinator): ServiceReport[] {
  const placed = placementsByPrimitive(coordinator.plan);
  const holderOf = (id: string) => placed.get(id)?.[0]?.current.nodes[0];
  const services = (node.definition.services ?? []).filter(
    (each) => !isWithheld(each, holderOf(each.resource), coordinator),
  );
  const source = {
    ...{ definition: { ...node.definition, services }, cib: node.cib, wall: node.wall() },
    ...{ members: node.members(), collected: coordinator.status },
  };
  const reports = serviceReports(source, holderOf);
  return reports.filter(
    (report) =>
      report.node !== null &&
      report.seenBy === report.node &&
      !hasQuorum(report) &&
      report.servers.every(({ state }) => state !== "unknown"),
  );
}
