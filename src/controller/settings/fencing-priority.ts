import type { Millis } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { LeftActive } from "../../model/cluster/cluster-status.ts";
import type { Share } from "../../model/cluster/peer.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import { type ResolvedResource, topResources } from "../../model/definition/resolved-resources.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { withProperty } from "./cluster-properties.ts";

/** The default of priority-fencing-delay before 0.4. A device delay above it outweighs the resources. */
export const PRIORITY_DELAY_MS: Millis = 2_000;

/** fencing-timeout: the time for all levels and retries together. */
export function fencingTimeout(definition: Definition): Millis {
  return propertyOf(definition.policy, "fencing-timeout");
}

export function fencingOperation(definition: Definition): "off" | "reboot" {
  return propertyOf(definition.policy, "fencing-action");
}

/** priority-fencing-delay, if the definition sets it. */
export function priorityDelay(definition: Definition): Millis | undefined {
  return propertyOf(definition.policy, "priority-fencing-delay");
}

/** A node's place in the order in which the sides of an even split fence each other. */
export interface Turn {
  readonly position: 0 | 1 | 2;
  /** Neither side serves more than the other. */
  readonly isTie: boolean;
}

export function compareShares(a: Share, b: Share): number {
  return a.priority - b.priority || a.count - b.count;
}

/**
 * The turn that this node derives from its own resources, if none is committed. The node with the greater share
 * goes first. Stopped resources can leave both with the smaller share, so the last by name waits longer.
 * Without `mayGoFirst`, the turn differs from every one that the other node can derive.
 */
export function localTurn(
  definition: Definition,
  active: readonly { readonly resource: string; readonly role: string }[],
  self: string,
  others: readonly string[],
  mayGoFirst = true,
): Turn {
  const { here, rest } = sharesOf(definition, active);
  const order = compareShares(here, rest);
  const isFirst = others.every((other) => self < other);
  const isTie = order === 0;
  if (mayGoFirst && (order > 0 || (isTie && isFirst))) return { position: 0, isTie };
  return { position: isFirst ? 1 : 2, isTie };
}

/** The share of the resources that are active on this node. */
export function ownShare(definition: Definition, active: readonly LeftActive[]): Share {
  return sharesOf(definition, active).here;
}

/** The share that a plan gives to a node, apart from the primitives in `ignored`. */
export function plannedShare(
  definition: Definition,
  plan: Plan,
  name: string,
  ignored?: ReadonlySet<string>,
): Share {
  const active = plan.placements
    .filter(
      ({ resource, next }) => next.nodes.includes(name) && !ignored?.has(resourceIdOf(resource)),
    )
    .map(({ resource, next }) => ({ resource, role: next.role }));
  return sharesOf(definition, active).here;
}

function sharesOf(
  definition: Definition,
  active: readonly { readonly resource: string; readonly role: string }[],
): { here: Share; rest: Share } {
  const here = { priority: 0, count: 0 };
  const rest = { priority: 0, count: 0 };
  const roles = new Map(active.map(({ resource, role }) => [resourceIdOf(resource), role]));
  for (const { id, role, priority } of exclusivePrimitives(definition)) {
    const side = roles.get(id) === role ? here : rest;
    side.priority += priority;
    side.count += 1;
  }
  return { here, rest };
}

/**
 * Freezes resources while this side must fence the other to gain quorum. The other side does the
 * same, so nothing starts until one of them is off. An explicit no-quorum-policy takes precedence.
 */
export function untilFenced<Policy extends { readonly policy: Definition["policy"] }>(
  definition: Definition,
  view: Pick<View, "quorum"> | undefined,
  inForce: Policy,
): Policy {
  const { fencingEnabled, noQuorumPolicyIsDefault } = definition.choices;
  if (view === undefined || view.quorum.needsDismissal.length === 0) return inForce;
  if (!fencingEnabled || !noQuorumPolicyIsDefault || definition.fencing.devices.length === 0) {
    return inForce;
  }
  return { ...inForce, policy: withProperty(inForce.policy, "no-quorum-policy", "freeze") };
}

const EXCLUSIVE = new WeakMap<Definition, { id: string; role: string; priority: number }[]>();

/** Each primitive with the role in which it is exclusive, and its own or inherited priority. */
function exclusivePrimitives(
  definition: Definition,
): { id: string; role: string; priority: number }[] {
  const known = EXCLUSIVE.get(definition);
  if (known !== undefined) return known;
  const all = topResources(definition.policy)
    .filter(isExclusive)
    .flatMap(({ primitives, isPromotable }) =>
      primitives.map(({ id, options }) => ({
        id,
        role: isPromotable ? "Promoted" : "Started",
        priority: options.value("priority"),
      })),
    );
  EXCLUSIVE.set(definition, all);
  return all;
}

/** Whether at most one node runs it, or has it promoted. */
function isExclusive({ written, isPromotable, options }: ResolvedResource): boolean {
  if (written.kind !== "clone") return written.kind !== "bundle";
  return isPromotable && options.value("promoted-max") === 1;
}

/**
 * Returns the reason why a member must not be fenced now, if any. Fencing must not cost the cluster
 * its quorum. Two-node clusters are exempt, because the survivor continues alone.
 */
export function reasonNotToFence(
  definition: Definition,
  view: View | undefined,
  target: string,
  busy: readonly string[],
): string | undefined {
  if (view === undefined || !view.quorum.quorate || !view.members.includes(target))
    return undefined;
  const going = new Set([target, ...busy]);
  const left = definition.nodes
    .filter((node) => view.members.includes(node.name) && !going.has(node.name))
    .reduce((votes, node) => votes + node.votes, 0);
  const { needed, expected } = view.quorum;
  if (left >= needed || (definition.quorum.twoNode && left * 2 === expected)) return undefined;
  return `without ${target} only ${left} of ${expected} votes are left, and ${needed} are needed`;
}
