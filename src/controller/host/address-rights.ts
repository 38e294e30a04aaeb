import { resourceIdOf } from "../../model/definition/instance-id.ts";
import { propertyOf } from "../../model/definition/property-values.ts";
import { resourcesNeedingQuorum } from "../../policy/address-resources.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { isQuorate } from "../contracts/node-facts.ts";
import { policyNow } from "../peers/effective-policy.ts";
import type { GraceParts } from "../silence/grace-parts.ts";
import type { AnnounceRight } from "./address-announcer.ts";
import type { HostAddresses } from "./host-addresses.ts";

export interface RightParts extends GraceParts {
  readonly host: { readonly addresses: HostAddresses };
  readonly holds: { readonly suspendsPlanning: boolean };
}

/** Releases and announces the addresses of this node according to its right to them. */
export class AddressRights {
  readonly #parts: RightParts;
  #released: "quick" | "all" | undefined;

  constructor(parts: RightParts) {
    this.#parts = parts;
  }

  /** The addresses that this node has released since it lost quorum. */
  get released(): "quick" | "all" | undefined {
    return this.#released;
  }

  reconcile(): void {
    const parts = this.#parts;
    const { node } = parts;
    const { addresses } = parts.host;
    const right = announceRight(parts);
    if (right === "none") this.#release();
    else this.#released = undefined;
    const outputs = addresses.announcer.look(node.now, {
      right,
      advertIntervalMs: node.definition.messaging.advertIntervalMs,
      resources: addresses.resources,
      quick: quickness(node.definition).quick,
      active: parts.planning.executor.activeResources(),
    });
    for (const output of outputs) {
      if (output.kind === "note") node.out.push(output);
      else node.events.add("lrm", output);
    }
  }

  /**
   * Stops the addresses that the other side may now take over. The plan would stop them too, but only after the
   * operations that are ordered before, which may hang or fail.
   */
  #release(): void {
    const parts = this.#parts;
    const { node, peers, grace } = parts;
    const { executor, coordinator } = parts.planning;
    if (this.#released === "all" || !appliesQuorumPolicy(parts)) return;
    const scope = grace.waits(node, coordinator.status).ownUntil === undefined ? "all" : "quick";
    const { policy } = policyNow(node, peers, parts.definition.active, node.wall());
    if (scope === this.#released || propertyOf(policy, "no-quorum-policy") === "freeze") return;
    this.#released = scope;
    const { quick } = quickness(node.definition);
    const held = new Set(executor.activeAddresses().map(({ resource }) => resource));
    // Addresses alone do not hold each other up.
    if (
      held.size === 0 ||
      (held.size === executor.activeResources().length && node.members().size === 1)
    )
      return;
    const bound = resourcesNeedingQuorum(policy, node.self, node.wall());
    const isLost = (id: string): boolean => bound.has(id) && (scope === "all" || quick.has(id));
    const resources = [...held].filter((instance) => isLost(resourceIdOf(instance)));
    node.events.add("lrm", { kind: "release", resources });
  }
}

function announceRight({ node, peers, planning, definition, fencing }: RightParts): AnnounceRight {
  if (fencing.stale.isCountedOff) return "pending";
  if (isQuorate(node)) return planning.executor.servesDc ? "quorum" : "pending";
  if (!peers.listening.isOver || node.definition.choices.noQuorumPolicy !== "ignore") return "none";
  const { policy } = policyNow(node, peers, definition.active, node.wall());
  return propertyOf(policy, "no-quorum-policy") === "ignore" ? "alone" : "none";
}

/** Whether an acting coordinator may stop resources now. Peers that said goodbye take nothing over. */
function appliesQuorumPolicy({ peers, grace, planning, holds }: RightParts): boolean {
  const { executor } = planning;
  if (!peers.listening.isOver || executor.coordinator === undefined || executor.servesDc)
    return false;
  if (grace.own.havePeersLeft) return false;
  return !holds.suspendsPlanning;
}
