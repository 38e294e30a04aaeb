import type { Cib } from "../../model/cluster/cib.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";
import { staysActive } from "./stays-active.ts";

/**
 * What may not be stopped (unmanaged, in maintenance) keeps running when its node leaves. Without a
 * quorum, because the others have left or died before, nobody records that, and whoever is started again
 * first would start it beside that node. So the DC notes it ahead, whenever all is settled and before it lets
 * a member go which takes the quorum with it: as a permanent attribute of the node, for earlier releases keep
 * attributes too. It counts where nothing newer is known of the node: until it has left in the ordinary way,
 * or is a member of a cluster with quorum again. With fencing a node that was not seen since the start is
 * fenced instead.
 */
const NOTED = "#left-active";

/** That member is about to go. */
export function noteAhead(node: ThisNode, coordinator: Coordinator, leaver: string): void {
  const { view } = node;
  if (view === undefined || node.definition.choices.fencingEnabled) return;
  const { quorum, members } = view;
  // Several may be on their way out at once.
  const { status } = coordinator;
  const leaving = members.filter(
    (name) => name === leaver || status.isLeaving(name) || status.isReleased(name),
  );
  const votes = node.definition.nodes
    .filter(({ name }) => leaving.includes(name))
    .reduce((sum, each) => sum + each.votes, 0);
  if (quorum.votes - votes >= quorum.needed) return;
  for (const name of members) {
    if (name !== leaver)
      keep(node, name, withoutManaged(coordinator, staysActive(coordinator, name)));
  }
}

/** What is managed is stopped by who leaves, with a quorum or without. */
function withoutManaged(
  coordinator: Coordinator,
  active: readonly LeftActive[],
): readonly LeftActive[] {
  const placements = coordinator.plan?.placements ?? [];
  const stoppable = placements.filter(({ managed, blocked }) => managed && !blocked);
  const names = new Set(stoppable.map(({ resource }) => resource));
  return active.filter(({ resource }) => !names.has(resource));
}

/**
 * All is settled, with quorum. Of a node that these members have lost the note goes: it is treated like any
 * other that was lost, and what it ran may start elsewhere once it is managed again.
 */
export function noteSettled(node: ThisNode, coordinator: Coordinator): void {
  const { status } = coordinator;
  const names = status.memberNames();
  if (names.some((name) => status.isLeaving(name))) return;
  const isFenced = node.definition.choices.fencingEnabled;
  for (const name of names) {
    keep(node, name, isFenced ? [] : withoutManaged(coordinator, staysActive(coordinator, name)));
  }
  for (const { name } of node.definition.nodes) {
    // One that was never met since this daemon runs is another matter: of that only the note is known.
    if (status.departure(name) === "lost" && node.incarnations.has(name)) keep(node, name, []);
  }
}

/** What was noted of a node that has not been heard since. */
export function notedAhead(node: NodeFacts, name: string): readonly LeftActive[] {
  return read(noted(node.cib.attributes, name));
}

function keep(node: ThisNode, name: string, active: readonly LeftActive[]): void {
  const text = active.map(({ resource, role }) => `${resource}=${role}`).join(" ");
  const value = text === "" ? undefined : text;
  if (noted(node.cib.attributes, name) === value) return;
  const change = { node: name, name: NOTED, ...(value === undefined ? {} : { value }) };
  node.events.propose({ kind: "set-attribute", ...change }, () => undefined);
}

function noted(attributes: Cib["attributes"], node: string) {
  return attributes?.find((each) => each.node === node && each.name === NOTED)?.value;
}

function read(text: string | undefined): LeftActive[] {
  return (text ?? "").split(" ").flatMap((each) => {
    const [resource, role] = each.split("=");
    return resource && role ? [{ resource, role: role as LeftActive["role"] }] : [];
  });
}
