import { warning } from "../../health/warning.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { interfaceFaultResource, readInterfaceFault } from "../../model/network/interface-fault.ts";
import type { StatusWarning } from "../../model/reports/status-report.ts";
import type { ReportSource } from "./report-source.ts";

type Source = Pick<ReportSource, "collected" | "members" | "plan">;

/**
 * Warns of each node's faulty interfaces, even if the node holds none of the affected addresses. The severity is
 * `error` if such an address is active there.
 */
export function interfaceWarnings(source: Source): StatusWarning[] {
  return [...source.members.keys()].sort().flatMap((node) => {
    const attributes = source.collected?.get(node)?.attributes ?? {};
    const faults = new Map<string, string[]>();
    for (const [name, value] of Object.entries(attributes).sort()) {
      const resource = interfaceFaultResource(name);
      if (resource !== undefined) faults.set(value, [...(faults.get(value) ?? []), resource]);
    }
    return [...faults].flatMap(([text, resources]) => {
      const fault = readInterfaceFault(text);
      if (fault === undefined) return [];
      const active = resources.filter((resource) => isActive(source, resource, node));
      const severity = active.length === 0 ? "warn" : "error";
      return [warning("INTERFACE_FAULT", { node, resources, active, fault }, { node, severity })];
    });
  });
}

function isActive({ plan }: Source, resource: string, node: string): boolean {
  return (plan?.placements ?? []).some(
    (placement) =>
      resourceIdOf(placement.resource) === resource && placement.current.nodes.includes(node),
  );
}
