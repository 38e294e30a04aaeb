import { INFINITY_SCORE } from "../../model/definition/score.ts";
import {
  type InterfaceFault,
  interfaceFaultResource,
  interfaceFaultWords,
  readInterfaceFault,
} from "../../model/network/interface-fault.ts";
import type { Node, Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { topOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Keeps addresses off nodes that report a fault of the interface. Pacemaker has no equivalent: it
 * leaves an address on a dead link until the monitor fails.
 *
 * 1. A node with a fault is banned if another node could take the address.
 * 2. Otherwise the holder keeps the address and its colocated resources. A switch restart therefore
 *    stops nothing, and the address works as soon as the link returns.
 * 3. A node with a flapping link is used only if no node has a steady one.
 * 4. If the address is stopped and no node has a link, a node that lacks only the carrier may start
 *    it. Nodes whose interface is missing or down wait, because the start would fail.
 */
export function applyInterfaceFaults(ws: WorkingSet): void {
  const faults = new Map<string, Map<Node, InterfaceFault>>();
  for (const node of ws.nodes) {
    for (const [name, value] of node.attributes) {
      const id = interfaceFaultResource(name);
      const fault = id === undefined ? undefined : readInterfaceFault(value);
      if (id === undefined || fault === undefined) continue;
      const nodes = faults.get(id) ?? new Map<Node, InterfaceFault>();
      faults.set(id, nodes.set(node, fault));
    }
  }
  for (const [id, nodes] of faults) {
    for (const resource of ws.byBaseId.get(id) ?? []) banFrom(ws, resource, nodes);
  }
}

function banFrom(
  ws: WorkingSet,
  resource: Resource,
  faults: ReadonlyMap<Node, InterfaceFault>,
): void {
  const companions = companionsOf(ws, resource);
  const isPlace = (node: Node) =>
    isAvailable(node) &&
    companions.every((each) => (each.assignment.allowed.scores[node.index] ?? -1) >= 0);
  const places = ws.nodes.filter(isPlace);
  const hasSteady = places.some((node) => !faults.has(node));
  const hasPlace = hasSteady || places.some((node) => faults.get(node)?.code === "unsteady");
  for (const [node, fault] of faults) {
    if (fault.code === "unsteady" && !hasSteady) continue;
    const hasIt = resource.found.runningOn.includes(node) && !resource.found.failed;
    if (!hasPlace && (hasIt || fault.code === "no-carrier")) continue;
    resource.assignment.allowed.add(node.index, -INFINITY_SCORE, interfaceFaultWords(fault));
  }
}

/** Returns the resource and all resources that must share its node. */
function companionsOf(ws: WorkingSet, resource: Resource): Resource[] {
  const found = new Set<Resource>();
  const waiting = [resource];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (found.has(next)) continue;
    found.add(next);
    const top = topOf(next);
    // Clone instances run on many nodes and are placed later.
    if (top.variant === "clone") continue;
    waiting.push(...top.children);
    const names = [next, top];
    for (const { dependent, primary, score } of ws.colocations) {
      if (score < INFINITY_SCORE) continue;
      if (names.includes(dependent)) waiting.push(primary);
      if (names.includes(primary)) waiting.push(dependent);
    }
  }
  return [...found];
}
