import { recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Millis } from "../../core/units.ts";
import { NO_SHARE, type Share } from "../../model/cluster/peer.ts";
import { configuredGraceMs } from "../../model/definition/grace-period.ts";
import { quickness } from "../../policy/quick-resources.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { compareShares, plannedShare } from "../settings/fencing-priority.ts";

/** The head start of the DC's side, if both sides serve equally. */
const DC_LEAD_MS: Millis = 300;

/** The time for a claim. The other side may also notice the split one advertisement interval later. */
const CLAIM_MS: Millis = 700;

/** The head start counts against the waiting side's grace period: it takes a quarter at most, or this time. */
const LIMIT_MS: Millis = 1_200;

/** Commits what each node serves, because only the DC knows that of all nodes. */
export class ServedShares {
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  #facts: readonly unknown[] = [];

  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
  }

  reconcile(): void {
    const node = this.#node;
    const { plan } = this.#coordinator;
    const { definition } = node;
    if (definition.quorum.arbiter === undefined && definition.quorum.disk === undefined) return;
    const facts = [plan, node.cib];
    if (plan === undefined || !isDc(node) || facts.every((each, i) => each === this.#facts[i]))
      return;
    if (definition.nodes.some(({ name }) => node.records.isOpen(RECORDS.share, name))) return;
    this.#facts = facts;
    for (const name of node.members().keys()) {
      const share = plannedShare(definition, plan, name, quickness(definition).quick);
      node.records.write(RECORDS.share, name, share);
    }
  }
}

/**
 * How long this side waits before it claims the arbiter or disk. The tie-breaker chooses exactly one side
 * whatever the delays are, so an outdated record costs only a failover.
 */
export function claimDelay(
  node: ThisNode,
  electorate: readonly string[],
  hasLostDc: boolean,
): Millis {
  const { messaging, policy } = node.definition;
  const members = node.members();
  const here = recordedShare(node, [...members.keys()]);
  const there = recordedShare(
    node,
    electorate.filter((name) => !members.has(name)),
  );
  const order = compareShares(here, there);
  if (order === 0) return hasLostDc ? DC_LEAD_MS : 0;
  const limitMs = Math.max(LIMIT_MS, configuredGraceMs(policy) / 4);
  return order > 0 ? 0 : Math.min(limitMs, CLAIM_MS + messaging.advertIntervalMs);
}

function recordedShare(node: NodeFacts, names: readonly string[]): Share {
  const total = { priority: 0, count: 0 };
  for (const name of names) {
    const { priority, count } = recordOf(node.cib, RECORDS.share, name) ?? NO_SHARE;
    total.priority += priority;
    total.count += count;
  }
  return total;
}
