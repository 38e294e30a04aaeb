import { diffDefinitions } from "../../config/diff/diff-definitions.ts";
import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Definition, NodeSettings } from "../../model/definition/definition.ts";
import { coordinatorOf, isDc, isQuorate } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { HostAddresses } from "../host/host-addresses.ts";
import type { ActiveDefinition } from "./active-definition.ts";
import type { Listening } from "./listening.ts";
import type { ReplicatedCib } from "./replicated-cib.ts";

/** So long a node that hears too few others goes by the addresses of its file, and then by the committed ones. */
const TURN_MS: Millis = 10_000;

/**
 * Hosts that were given other addresses while their daemons were down. What the cluster committed still
 * has the old ones, and by these nobody would ever hear anybody again. So a node whose host has none of
 * them, but one that its own file gives it, speaks and listens as the file says, until it has heard what is
 * in force now. One that has not moved itself, but whose file has other addresses for others, goes by both
 * in turn. Where it was needed, the first DC commits the file, if it changes nothing else.
 */
export function settleMoved(
  node: ThisNode,
  force: ActiveDefinition,
  store: ReplicatedCib,
  addresses: HostAddresses,
): void {
  const { self } = node;
  const { local } = force;
  const found = addresses.state?.interfaces.flatMap((each) => each.addresses) ?? [];
  const here = new Set(found.map((address) => address.split("/")[0]));
  const isHere = (definition: Pick<Definition, "nodes">) =>
    addressesOf(definition, self).some((address) => here.has(address.split("%")[0]));
  if (namesOf(local) !== namesOf(node.definition) || !isHere(local)) {
    force.turns = undefined;
    goBy(node, force, undefined);
  } else if (!isHere(node.definition)) {
    force.turns = undefined;
    if (force.moved !== undefined) return;
    tellMoved(node, force);
    goBy(node, force, local.nodes);
    // A survivor whose vote alone counts is the DC as soon as it has started.
    if (isDc(node)) commitMoved(node, force);
  } else if (store.isCurrent || !haveOthersMoved(local, node.definition)) {
    goBy(node, force, undefined);
  } else force.turns ??= 0;
}

function haveOthersMoved(local: Definition, committed: Definition): boolean {
  return local.nodes.some(
    ({ name, addresses }) => addresses.join() !== addressesOf(committed, name).join(),
  );
}

function tellMoved(node: ThisNode, force: ActiveDefinition): void {
  const old = addressesOf(node.definition, node.self);
  const now = addressesOf(force.local, node.self);
  const message = `this host no longer has ${old.join(", ")}, the address of ${node.self} in the definition in force; it uses ${now.join(", ")}, as its own file says`;
  node.out.push(note("warn", "moved", message, { from: old, to: now }));
}

/** With the nodes as the file has them; undefined: as they are committed. */
function goBy(
  node: ThisNode,
  force: ActiveDefinition,
  nodes: readonly NodeSettings[] | undefined,
): void {
  if ((nodes === undefined) === (force.moved === undefined)) return;
  force.moved = nodes;
  const config = force.messagingConfig(node.self);
  node.out.push({ kind: "messaging", command: { kind: "configure", config } });
}

/** When the other addresses have their turn. */
export function nextTurn(listening: Listening, force: ActiveDefinition): Instant | undefined {
  return force.turns === undefined ? undefined : listening.until + force.turns * TURN_MS;
}

/** To be called when that time has come. */
export function takeTurn(
  node: ThisNode,
  listening: Listening,
  force: ActiveDefinition,
  store: ReplicatedCib,
): void {
  const { out } = node;
  // It may hear them at new addresses, and send what it has to say to the old ones.
  const isLed = isQuorate(node) && coordinatorOf(node) !== undefined;
  if (isLed && store.isCurrent) {
    // Nobody needed the file's addresses, or its DC would have committed them by now.
    force.turns = undefined;
    goBy(node, force, undefined);
    return;
  }
  if (!isLed && force.turns === 0) {
    const message =
      "too few other nodes answer at the addresses in the committed definition: this node tries them in turn with those in its own file";
    out.push(note("warn", "moved", message));
  }
  // The next one is later in any case, whatever a division loses.
  const passed = Math.floor((node.now - listening.until) / TURN_MS);
  force.turns = 1 + Math.max(force.turns ?? 0, passed);
  if (!isLed) goBy(node, force, force.moved === undefined ? force.local.nodes : undefined);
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

/** This node has become the DC of a cluster that has moved. */
export function commitMoved(node: ThisNode, force: ActiveDefinition): void {
  const { self } = node;
  if (force.moved === undefined) return;
  const { local } = force;
  const others = node.definition.nodes.map((each) => ({
    ...each,
    addresses: addressesOf(local, each.name),
  }));
  const differences = diffDefinitions({ ...node.definition, nodes: others }, local);
  if (differences.length > 0) {
    const message =
      "the nodes have other addresses than the definition in force; the file changes more than these, so it is not applied automatically";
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
