import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { AddressFact } from "../../model/reports/timeline-fact.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { type AddressResource, addressResources } from "../../policy/address-resources.ts";
import { quickness } from "../../policy/quick-resources.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { NodeInput } from "../contracts/node-io.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { AddressAnnouncer } from "./address-announcer.ts";
import { type AddressOutput, AddressWatch } from "./address-watch.ts";
import { SourceAddresses } from "./source-addresses.ts";
import { StrayAddresses } from "./stray-addresses.ts";

/**
 * A scan covers all addresses, and each address that moves would cause several scans. With many addresses, scans
 * are separated by this time per address.
 */
const REST_MS: Millis = 0.2;
const FEW_ADDRESSES = 50;

/** The state of this node's interfaces, and the machines that watch its addresses. */
export class HostAddresses {
  readonly watch = new AddressWatch();
  /** Undefined if the interfaces are not watched on this node. */
  state: NetworkState | undefined;
  /** The policy that `resources` were read from. */
  policy: PolicyDefinition | undefined;
  resources: readonly AddressResource[] = [];
  /** The inputs of the last scan. */
  looked: { readonly state: NetworkState; readonly activeText: string } | undefined;
  /** Until this time, only a deadline or a change of the links or the policy causes a scan. */
  restsUntil: Instant = Number.NEGATIVE_INFINITY;
  /** Whether a scan was postponed until `restsUntil`. */
  isPutOff = false;

  readonly strays = new StrayAddresses();
  readonly sources = new SourceAddresses();
  readonly announcer = new AddressAnnouncer();
  /** The addresses that this node has released since it lost quorum. */
  released: "quick" | "all" | undefined;

  nextDeadline(): Instant | undefined {
    return earliest([
      this.lookDueAt(),
      this.announcer.nextDeadline(),
      this.isPutOff ? this.restsUntil : undefined,
    ]);
  }

  /** When the next scan is due if nothing changes. */
  lookDueAt(): Instant | undefined {
    return earliest([
      this.watch.nextDeadline(),
      this.strays.nextDeadline(),
      this.sources.nextDeadline(),
    ]);
  }
}

/** Compares addresses and interfaces, if either may have changed with this input. */
export function settleAddresses(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  executor: OrderExecutor,
  addresses: HostAddresses,
  input: NodeInput,
): void {
  const { now } = node;
  const before = addresses.state;
  if (input.kind === "network") addresses.state = input.state;
  if (input.kind === "address-claimed") addresses.announcer.claimed(now, input.claim);
  const { state } = addresses;
  if (state === undefined) return;
  const isDue = (addresses.lookDueAt() ?? Number.POSITIVE_INFINITY) <= now;
  const isUrgent =
    readPolicy(node, activeDefinition, addresses) || isDue || !haveSameLinks(before, state);
  addresses.isPutOff ||= input.kind === "network" || input.kind === "agent-done";
  if (!isUrgent && (!addresses.isPutOff || now < addresses.restsUntil)) return;
  const { resources, looked } = addresses;
  addresses.isPutOff = false;
  if (resources.length > FEW_ADDRESSES) addresses.restsUntil = now + REST_MS * resources.length;
  const active = executor.activeAddresses();
  // Most runs are probes and monitors.
  const activeText = JSON.stringify(active);
  if (!isUrgent && state === looked?.state && activeText === looked.activeText) return;
  addresses.looked = { state, activeText };
  const { waiting, graceMs: ms } = quickness(node.definition);
  const facts = {
    state,
    resources,
    active,
    graceMs: (id: string): Millis => (waiting.has(id) ? ms : 0),
  };
  carryOut(node, addresses.announcer, [
    ...addresses.watch.look(now, facts),
    ...addresses.strays.look(now, facts),
    ...addresses.sources.look(now, facts),
  ]);
}

function haveSameLinks(before: NetworkState | undefined, state: NetworkState): boolean {
  const linksOf = ({ interfaces }: NetworkState): string =>
    interfaces.map(({ name, isUp, hasCarrier }) => `${name} ${isUp} ${hasCarrier}`).join();
  return before === state || (before !== undefined && linksOf(before) === linksOf(state));
}

function carryOut(
  node: ThisNode,
  announcer: AddressAnnouncer,
  outputs: readonly AddressOutput[],
): void {
  // The changes are batched, because each status update is a message to the DC.
  const changes = outputs.filter((output) => output.kind === "attribute");
  if (changes.length > 0) node.events.add("lrm", { kind: "set-attributes", changes });
  for (const output of outputs) {
    switch (output.kind) {
      case "attribute":
        break;
      case "announce":
        announcer.request(node.now, "link");
        break;
      case "yield":
        node.events.add("lrm", { kind: "announce", mode: "yield", resources: [output.resource] });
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

/** Reads the addresses again if the policy has changed, and returns whether it has. */
function readPolicy(
  node: NodeFacts,
  activeDefinition: ActiveDefinition,
  addresses: HostAddresses,
): boolean {
  const { self } = node;
  const { policy } = activeDefinition.policy(node.cib, node.wall());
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
  const { fact, note } = loggedFact(
    "warn",
    event,
    { ...about, node: node.self },
    { resource, address },
  );
  node.out.push(note);
  node.incidents.witnessed(fact, node.wall(), { node: node.self, resource });
}
