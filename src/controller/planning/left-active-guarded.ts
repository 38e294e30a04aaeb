import { openFencing } from "../../cib/away-nodes.ts";
import { recordOf, reportOf, textOf } from "../../cib/record-access.ts";
import type { KeptEntry } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { EXECUTION } from "../../model/agents/exit-code.ts";
import type { LocalStatus } from "../../model/agents/operation.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { Placement, Plan } from "../../model/reports/plan.ts";
import { startOrder } from "../../policy/ordering/start-order.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import { historyOf } from "../contracts/status-delta.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "./coordinator.ts";

/**
 * Lets resources that are unmanaged or in maintenance outlive their daemon. A guardian never leaves a resource
 * running that its node's committed record lacks.
 *
 * 1. The DC records these resources for each member, with the resources there that they depend on.
 * 2. The member passes the committed list to its guardian, and then acknowledges the record.
 * 3. When maintenance ends, the DC marks the entry as released. It removes the entry only after the acknowledgement
 *    of that record, or once the node is fenced or confirmed off.
 * 4. While the node is away, all entries count as active there (`left-active.ts`).
 */
export class GuardedLeftActive {
  /** The resources that this node's guardian leaves running; undefined until the CIB has caught up. */
  list: readonly string[] | undefined;
  #followed: Cib | undefined;
  #plan: Plan | undefined;
  #index = 0;

  /** Rule 2. Returns whether `list` has changed; the caller must pass it to the guardian in this step. */
  follow(node: ThisNode): boolean {
    if (node.cib === this.#followed) return false;
    this.#followed = node.cib;
    const { serial, entries = [] } = recordOf(node.cib, RECORDS.kept, node.self) ?? {};
    const list = entries.flatMap(({ resource, isReleased }) => (isReleased ? [] : resource));
    const hasChanged = list.join() !== this.list?.join();
    this.list = list;
    node.records.publish(RECORDS.keptKnown, serial);
    return hasChanged;
  }

  /** Rules 1 and 3. A plan follows every change of the CIB, and every acknowledgement. */
  record(node: ThisNode, coordinator: Coordinator): void {
    const { plan } = coordinator;
    if (!isDc(node) || plan === undefined) return;
    if (plan === this.#plan && node.cib.index === this.#index) return;
    this.#plan = plan;
    this.#index = node.cib.index;
    const unmanaged = plan.placements.filter(({ managed }) => !managed);
    for (const { name } of node.definition.nodes) {
      const serial = String(this.#index);
      const next = { serial, entries: nextEntries(node, coordinator, name, unmanaged) };
      const before = { serial, entries: recordOf(node.cib, RECORDS.kept, name)?.entries ?? [] };
      if (textOf(RECORDS.kept, next) === textOf(RECORDS.kept, before)) continue;
      if (node.records.isOpen(RECORDS.kept, name)) this.#plan = undefined;
      node.records.write(RECORDS.kept, name, next);
    }
  }
}

function nextEntries(
  node: ThisNode,
  coordinator: Coordinator,
  name: string,
  unmanaged: readonly Placement[],
): readonly KeptEntry[] {
  const { serial, entries = [] } = recordOf(node.cib, RECORDS.kept, name) ?? {};
  if (entries.length === 0 && unmanaged.length === 0) return entries;
  if (!node.members().has(name))
    return openFencing(node.cib.fencing, name) === undefined ? entries : [];
  const status = coordinator.status.get(name);
  if (status === undefined) return entries;
  const kept = entries.filter(({ isReleased }) => !isReleased);
  const next = new Map<string, KeptEntry>();
  for (const entry of reportOf(status.attributes, RECORDS.keptKnown) === serial ? kept : entries) {
    const isUnknown = !coordinator.settled && !isProbed(status, entry.resource);
    next.set(entry.resource, isUnknown ? entry : { ...entry, isReleased: true });
  }
  // A resource that a failure has blocked is unmanaged too, but that alone is no reason to keep it.
  const keptIds = new Set(kept.map(({ resource }) => resourceIdOf(resource)));
  const roots = unmanaged.filter(
    (each) => !each.blocked || keptIds.has(resourceIdOf(each.resource)),
  );
  const placements = coordinator.plan?.placements ?? [];
  for (const { resource: id, current } of withDependencies(node, name, roots, placements)) {
    // The node knows the instance of an anonymous clone without its number.
    const resource = historyOf(id, status.history) === undefined ? resourceIdOf(id) : id;
    const role = current.role === "Promoted" ? "Promoted" : "Started";
    if (isProbed(status, resource)) next.set(resource, { resource, role, isReleased: false });
  }
  return [...next.values()];
}

function isProbed({ history }: LocalStatus, resource: string): boolean {
  const operations = historyOf(resource, history)?.operations ?? [];
  return operations.some(
    (each) => each.status !== EXECUTION.pending || each.operation !== "monitor",
  );
}

/** The roots that are active on a node, and the resources there that must not stop before them. */
function withDependencies(
  { definition }: NodeFacts,
  name: string,
  roots: readonly Placement[],
  placements: readonly Placement[],
): Placement[] {
  const isHere = ({ current }: Placement): boolean => current.nodes.includes(name);
  const ids = new Set(roots.filter(isHere).map(({ resource }) => resourceIdOf(resource)));
  const { before } = startOrder(definition.policy);
  for (const id of ids) for (const each of before.get(id) ?? []) ids.add(each);
  return placements.filter((each) => isHere(each) && ids.has(resourceIdOf(each.resource)));
}
