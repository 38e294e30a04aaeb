import type { BalancerOutput, TakenOut } from "../../balancing/balancer-events.ts";
import { isServerOverride } from "../../model/cluster/cib.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

/** Takes over the services of the definition in force; a witness forwards nothing. */
export function configureServices(node: ThisNode): void {
  const { services = [], nodes } = node.definition;
  const role = nodes.find(({ name }) => name === node.self)?.role;
  node.events.add("balancer", {
    kind: "configure",
    services: role === "witness" ? [] : services,
  });
  takeOutServers(node);
}

/** Takes over which servers people have taken out. */
export function takeOutServers(node: ThisNode): void {
  const { overrides } = node.cib;
  const wall = node.wall();
  const servers = new Map<string, TakenOut>();
  for (const { kind, target, expires = Number.POSITIVE_INFINITY } of overrides) {
    if (!isServerOverride(kind) || expires <= wall) continue;
    servers.set(target, kind);
  }
  node.events.add("balancer", { kind: "taken-out", servers });
}

/** Performs what the load balancing of this node asks for. */
export function fromBalancer(
  node: ThisNode,
  executor: OrderExecutor,
  outputs: readonly BalancerOutput[],
): void {
  // One status for all: a new definition, or a kernel that can't forward, changes many at once.
  const changes = outputs.filter((output) => output.kind === "attribute");
  if (changes.length > 0) node.events.add("lrm", { kind: "set-attributes", changes });
  for (const output of outputs) {
    switch (output.kind) {
      case "attribute":
        break;
      case "standing":
        node.events.add("lrm", { kind: "set-services", services: output.services });
        break;
      case "news": {
        node.out.push(output.note);
        // All nodes see the same as a rule: who holds the address tells of it.
        if (!executor.activeResources().includes(output.resource)) break;
        // Of the service as a whole the DC tells, for what follows from it is one incident: `noteServices`.
        if (output.note.event === "service") break;
        const where = { node: node.self, resource: output.resource };
        node.incidents.witnessed(output.fact, node.wall(), where);
        break;
      }
      default:
        node.out.push(output);
    }
  }
}
