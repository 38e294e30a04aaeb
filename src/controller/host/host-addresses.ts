import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { NetworkState } from "../../model/network-state.ts";
import type { PolicyDefinition } from "../../model/policy-definition.ts";
import type { AddressFact } from "../../model/timeline-fact.ts";
import { toldFact } from "../../model/timeline-words.ts";
import { type AddressResource, addressResources } from "../../policy/address-resources.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { NodeFacts } from "../node-facts.ts";
import type { NodeInput } from "../node-io.ts";
import type { OrderExecutor } from "../planning/order-executor.ts";
import type { ThisNode } from "../this-node.ts";
import { AddressWatch } from "./address-watch.ts";
import { StrayAddresses } from "./stray-addresses.ts";

/** What this node knows of its own interfaces, and what it makes of it. */
export class HostAddresses {
  readonly watch = new AddressWatch();
  /** Undefined: nobody watches them here, and nothing follows from them. */
  state: NetworkState | undefined;
  /** The policy that `resources` were read from. */
  policy: PolicyDefinition | undefined;
  resources: readonly AddressResource[] = [];
  /** The active addresses at the last look. */
  activeText = "";

  readonly strays = new StrayAddresses();

  nextDeadline(): Instant | undefined {
    return earliest([this.watch.nextDeadline(), this.strays.nextDeadline()]);
  }
}

/** Compares addresses and interfaces, if either may have changed with this input. */
export function settleAddresses(
  node: ThisNode,
  force: ActiveDefinition,
  member: OrderExecutor,
  addresses: HostAddresses,
  input: NodeInput,
): void {
  const { now } = node;
  if (input.kind === "network") addresses.state = input.state;
  const { state } = addresses;
  if (state === undefined) return;
  const isDue = (addresses.nextDeadline() ?? Number.POSITIVE_INFINITY) <= now;
  const hasChanged = readPolicy(node, force, addresses) || isDue || input.kind === "network";
  if (!hasChanged && input.kind !== "agent-done") return;
  const active = member.activeAddresses();
  // Most runs are probes and monitors, and a thousand addresses may be defined.
  const activeText = JSON.stringify(active);
  if (!hasChanged && activeText === addresses.activeText) return;
  addresses.activeText = activeText;
  const { resources } = addresses;
  const facts = { state, resources, active };
  for (const output of [
    ...addresses.watch.look(now, facts),
    ...addresses.strays.look(now, facts),
  ]) {
    switch (output.kind) {
      case "attribute": {
        const { name, value } = output;
        node.events.add("lrm", { kind: "set-attribute", name, value });
        break;
      }
      case "announce":
        node.events.add("lrm", { kind: "announce" });
        break;
      case "restore":
        restore(node, output.resource, output.address);
        break;
      case "found":
        found(node, output.resource, output.address);
        break;
      default:
        node.out.push(output);
    }
  }
}

/** Reads the addresses anew where the policy has changed; true: it has. */
function readPolicy(node: NodeFacts, force: ActiveDefinition, addresses: HostAddresses): boolean {
  const { self } = node;
  const { policy } = force.policy(node.cib, node.wall());
  if (policy === addresses.policy) return false;
  addresses.policy = policy;
  const isWitness = node.definition.nodes.find(({ name }) => name === self)?.role === "witness";
  addresses.resources = isWitness ? [] : addressResources(policy, self);
  return true;
}

function restore(node: ThisNode, resource: string, address: string): void {
  node.events.add("lrm", { kind: "restore", resource });
  witnessed(node, "address-taken", { code: "ADDRESS_TAKEN", resource, address });
}

function found(node: ThisNode, resource: string, address: string): void {
  node.events.add("lrm", { kind: "doubt", resource });
  witnessed(node, "address-found", { code: "ADDRESS_FOUND", resource, address });
}

function witnessed(
  node: ThisNode,
  event: string,
  about: Pick<AddressFact, "code" | "resource" | "address">,
): void {
  const { resource, address } = about;
  const { fact, note } = toldFact(
    "warn",
    event,
    { ...about, node: node.self },
    { resource, address },
  );
  node.out.push(note);
  node.incidents.witnessed(fact, node.wall(), { node: node.self, resource });
}
