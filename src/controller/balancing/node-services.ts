import type { BalancerOutput, TakenOut } from "../../balancing/balancer-events.ts";
import { isServerOverride } from "../../model/cluster/cib.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { OrderExecutor } from "../state/order-executor.ts";

/** Passes the services of the active definition to the balancer. A witness forwards nothing. */
export function configureServices(node: ThisNode): void {
  const { services = [], nodes } = node.definition;
  const role = nodes.find(({ name }) => name === node.self)?.role;
  node.events.add("balancer", {
    kind: "configure",
    services: role === "witness" ? [] : services,
  });
  takeOutServers(node);
}

/** Tells the balancer which servers operators have taken out of service. */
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

/** Performs the balancer's outputs. */
export function fromBalancer(
  node: ThisNode,
  executor: OrderExecutor,
  outputs: readonly BalancerOutput[],
): void {
  // The changes are batched: a new definition, or a kernel that cannot forward, changes many at once.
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
        // All nodes usually see the same event, so only the holder of the address records it.
        if (!executor.activeResources().includes(output.resource)) break;
        // The DC records the failure of a whole service, as one incident with its recovery (`noteServices`).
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
