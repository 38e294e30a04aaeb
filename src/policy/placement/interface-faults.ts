import {
  type InterfaceFault,
  interfaceFaultResource,
  interfaceFaultWords,
  readInterfaceFault,
} from "../../model/interface-fault.ts";
import { INFINITY_SCORE } from "../../model/score.ts";
import type { Node, Resource } from "../state/entities.ts";
import { isAvailable } from "../state/nodes.ts";
import { topOf } from "../state/resource-state.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Keeps addresses from nodes that can't serve them, by what the nodes tell of their interfaces.
 * Pacemaker has nothing of the kind: there the address stays on a dead link, unless its monitor fails.
 *
 * 1. A node with a fault is banned if another node could take the address.
 * 2. If none could, the node that has the address keeps it, with all that goes along: when a switch
 *    restarts, nothing is stopped, and the address serves as soon as the link is back.
 * 3. A node whose link comes and goes counts only where no node with a steady one is left.
 * 4. If the address is nowhere and no node has a link, one that lacks only the carrier may start it.
 *    Without an interface that is up the start would fail: those wait.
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

/** The resource, and all that must be where it is or where it must be. */
function companionsOf(ws: WorkingSet, resource: Resource): Resource[] {
  const found = new Set<Resource>();
  const waiting = [resource];
  for (let next = waiting.pop(); next !== undefined; next = waiting.pop()) {
    if (found.has(next)) continue;
    found.add(next);
    const top = topOf(next);
    // The instances of a clone are on many nodes; which of them is where is decided later.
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
