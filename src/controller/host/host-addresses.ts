import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { AddressFact } from "../../model/reports/timeline-fact.ts";
import { loggedFact } from "../../model/text/timeline-words.ts";
import { type AddressResource, addressResources } from "../../policy/address-resources.ts";
import { quickness } from "../../policy/quick-resources.ts";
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
  readonly #node: ThisNode;
  readonly #executor: OrderExecutor;
  readonly #activeDefinition: ActiveDefinition;
  readonly #watch = new AddressWatch();
  /** Undefined if the interfaces are not watched on this node. */
  #state: NetworkState | undefined;
  /** The policy that `resources` were read from. */
  #policy: PolicyDefinition | undefined;
  #resources: readonly AddressResource[] = [];
  /** The inputs of the last scan. */
  #looked: { readonly state: NetworkState; readonly activeText: string } | undefined;
  /** Until this time, only a deadline or a change of the links or the policy causes a scan. */
  #restsUntil: Instant = Number.NEGATIVE_INFINITY;
  /** Whether a scan was postponed until `restsUntil`. */
  #isPutOff = false;
  #hasNewLinks = false;

  readonly #strays = new StrayAddresses();
  readonly #sources = new SourceAddresses();
  readonly announcer = new AddressAnnouncer();

  constructor(node: ThisNode, executor: OrderExecutor, activeDefinition: ActiveDefinition) {
    this.#node = node;
    this.#executor = executor;
    this.#activeDefinition = activeDefinition;
  }

  nextDeadline(): Instant | undefined {
    return earliest([
      this.lookDueAt(),
      this.announcer.nextDeadline(),
      this.#isPutOff ? this.#restsUntil : undefined,
    ]);
  }

  /** When the next scan is due if nothing changes. */
  lookDueAt(): Instant | undefined {
    return earliest([
      this.#watch.nextDeadline(),
      this.#strays.nextDeadline(),
      this.#sources.nextDeadline(),
    ]);
  }

  /** Compares addresses and interfaces, if either may have changed since the last call. */
  reconcile(): void {
    const node = this.#node;
    const { now } = node;
    const state = this.#state;
    const hasNewLinks = this.#hasNewLinks;
    this.#hasNewLinks = false;
    if (state === undefined) return;
    const isDue = (this.lookDueAt() ?? Number.POSITIVE_INFINITY) <= now;
    const isUrgent = this.#readPolicy() || isDue || hasNewLinks;
    if (!isUrgent && (!this.#isPutOff || now < this.#restsUntil)) return;
    const [resources, looked] = [this.#resources, this.#looked];
    this.#isPutOff = false;
    if (resources.length > FEW_ADDRESSES) this.#restsUntil = now + REST_MS * resources.length;
    const active = this.#executor.activeAddresses();
    // Most runs are probes and monitors.
    const activeText = JSON.stringify(active);
    if (!isUrgent && state === looked?.state && activeText === looked.activeText) return;
    this.#looked = { state, activeText };
    const { waiting, graceMs: ms } = quickness(node.definition);
    const facts = {
      state,
      resources,
      active,
      graceMs: (id: string): Millis => (waiting.has(id) ? ms : 0),
    };
    carryOut(node, this.announcer, [
      ...this.#watch.look(now, facts),
      ...this.#strays.look(now, facts),
      ...this.#sources.look(now, facts),
    ]);
  }

  /** Reads the addresses again if the policy has changed, and returns whether it has. */
  #readPolicy(): boolean {
    const node = this.#node;
    const { self } = node;
    const { policy } = this.#activeDefinition.policy(node.cib, node.wall());
    if (policy === this.#policy) return false;
    this.#policy = policy;
    const isWitness = node.definition.nodes.find(({ name }) => name === self)?.role === "witness";
    this.#resources = isWitness ? [] : addressResources(policy, self);
    return true;
  }

  /** Takes an input that may change an address or an interface. */
  take(input: NodeInput): void {
    if (input.kind === "address-claimed") this.announcer.claimed(this.#node.now, input.claim);
    if (input.kind === "network") {
      this.#hasNewLinks ||= !haveSameLinks(this.#state, input.state);
      this.#state = input.state;
    }
    this.#isPutOff ||= this.#state !== undefined && input.kind !== "address-claimed";
  }

  get state(): NetworkState | undefined {
    return this.#state;
  }

  get resources(): readonly AddressResource[] {
    return this.#resources;
  }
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
