import { diffDefinitions } from "../../config/diff/diff-definitions.ts";
import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Definition, NodeSettings } from "../../model/definition/definition.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import { coordinatorOf, isDc, isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "./active-definition.ts";
import type { Listening } from "./listening.ts";
import type { ReplicatedCib } from "./replicated-cib.ts";

/**
 * How long a node without enough peers tries the local or the committed addresses before it
 * switches.
 */
const TURN_MS: Millis = 10_000;

/**
 * Handles hosts that were renumbered while their daemons were down, so that the committed addresses
 * no longer work.
 *
 * If this host has an address from the local file but none of its committed ones, the node uses the
 * file's addresses until it learns the current definition. If only other nodes have moved, it
 * alternates between both sets. A DC that needed the file commits it, provided that only addresses
 * differ.
 */
export function reconcileMoved(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  store: ReplicatedCib,
  network: NetworkState | undefined,
): void {
  const { self } = node;
  const { local } = activeDefinition;
  const found = network?.interfaces.flatMap((each) => each.addresses) ?? [];
  const here = new Set(found.map((address) => address.split("/")[0]));
  const isHere = (definition: Pick<Definition, "nodes">) =>
    addressesOf(definition, self).some((address) => here.has(address.split("%")[0]));
  if (namesOf(local) !== namesOf(node.definition) || !isHere(local)) {
    activeDefinition.turns = undefined;
    switchAddresses(node, activeDefinition, undefined);
  } else if (!isHere(node.definition)) {
    activeDefinition.turns = undefined;
    if (activeDefinition.moved !== undefined) return;
    logMove(node, activeDefinition);
    switchAddresses(node, activeDefinition, local.nodes);
    // A survivor whose vote alone counts is the DC as soon as it has started.
    if (isDc(node)) commitMoved(node, activeDefinition);
  } else if (store.isCurrent || !haveOthersMoved(local, node.definition)) {
    switchAddresses(node, activeDefinition, undefined);
  } else activeDefinition.turns ??= 0;
}

function haveOthersMoved(local: Definition, committed: Definition): boolean {
  return local.nodes.some(
    ({ name, addresses }) => addresses.join() !== addressesOf(committed, name).join(),
  );
}

function logMove(node: ThisNode, activeDefinition: ActiveDefinition): void {
  const old = addressesOf(node.definition, node.self);
  const now = addressesOf(activeDefinition.local, node.self);
  const message = `this host no longer has ${old.join(", ")}, the address of ${node.self} in the definition in force; it uses ${now.join(", ")}, as its own file says`;
  node.out.push(note("warn", "moved", message, { from: old, to: now }));
}

/** Switches to the addresses of `nodes`, or to the committed ones if undefined. */
function switchAddresses(
  node: ThisNode,
  activeDefinition: ActiveDefinition,
  nodes: readonly NodeSettings[] | undefined,
): void {
  if ((nodes === undefined) === (activeDefinition.moved === undefined)) return;
  activeDefinition.moved = nodes;
  const config = activeDefinition.messagingConfig(node.self);
  node.out.push({ kind: "messaging", command: { kind: "configure", config } });
}

/** Alternates between the committed addresses and those of the local file, until peers answer at either. */
export class AddressTurns {
  readonly #node: ThisNode;
  readonly #listening: Listening;
  readonly #active: ActiveDefinition;
  readonly #store: ReplicatedCib;
  /** At the last turn, this node heard a DC and kept its addresses. */
  #hasWaited = false;

  constructor(
    node: ThisNode,
    listening: Listening,
    { active, store }: { readonly active: ActiveDefinition; readonly store: ReplicatedCib },
  ) {
    this.#node = node;
    this.#listening = listening;
    this.#active = active;
    this.#store = store;
  }

  nextDeadline(): Instant | undefined {
    const { turns } = this.#active;
    return turns === undefined ? undefined : this.#listening.until + turns * TURN_MS;
  }

  reconcile(): void {
    if (this.#node.now >= (this.nextDeadline() ?? Number.POSITIVE_INFINITY)) this.#turn();
  }

  #turn(): void {
    const [node, active] = [this.#node, this.#active];
    // Quorum is not enough: this node may hear peers at new addresses but send to the old ones.
    const isLed = isQuorate(node) && coordinatorOf(node) !== undefined;
    if (isLed && this.#store.isCurrent) {
      // The file's addresses were not needed, or the DC would have committed them by now.
      active.turns = undefined;
      this.#hasWaited = false;
      switchAddresses(node, active, undefined);
      return;
    }
    if (!isLed && active.turns === 0) {
      const message =
        "too few other nodes answer at the addresses in the committed definition: this node tries them in turn with those in its own file";
      node.out.push(note("warn", "moved", message));
    }
    // Always advance, even if the division rounds down.
    const passed = Math.floor((node.now - this.#listening.until) / TURN_MS);
    active.turns = 1 + Math.max(active.turns ?? 0, passed);
    // A DC gets one more turn to bring this node up to date. It cannot if the replies go to the wrong addresses.
    this.#hasWaited = isLed && !this.#hasWaited;
    if (!this.#hasWaited)
      switchAddresses(node, active, active.moved === undefined ? active.local.nodes : undefined);
  }
}

function addressesOf({ nodes }: Pick<Definition, "nodes">, name: string): readonly string[] {
  return nodes.find((each) => each.name === name)?.addresses ?? [];
}

function namesOf({ nodes }: Definition): string {
  return nodes
    .map(({ name }) => name)
    .sort()
    .join();
}

/** Commits the local file's addresses when this node becomes the DC of a renumbered cluster. */
export function commitMoved(node: ThisNode, activeDefinition: ActiveDefinition): void {
  const { self } = node;
  if (activeDefinition.moved === undefined) return;
  const { local } = activeDefinition;
  const others = node.definition.nodes.map((each) => ({
    ...each,
    addresses: addressesOf(local, each.name),
  }));
  const differences = diffDefinitions({ ...node.definition, nodes: others }, local);
  if (differences.length > 0) {
    const message =
      "the node addresses differ from the definition in force; the file also contains other changes, so it is not applied automatically";
    const hint = "apply it: paceline config apply";
    node.out.push(
      note("warn", "moved-waits", message, { differences: differences.slice(0, 10), hint }),
    );
    return;
  }
  const nodes = local.nodes.map(({ name }) => name);
  const author = `${self} (new addresses)`;
  const command = {
    kind: "apply-definition",
    text: local.text,
    author,
    at: node.wall(),
    nodes,
  } as const;
  node.events.propose(command, (result) => {
    if (result.ok) return;
    node.out.push(
      note("warn", "moved-waits", `the new addresses cannot be committed: ${result.message}`),
    );
  });
}
