import { CLUSTER, recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { EXECUTION, isActiveCode } from "../../model/agents/exit-code.ts";
import type { OperationRequest } from "../../model/agents/operation.ts";
import type { OperationRecord, ResourceHistory } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { AgentName } from "../../model/definition/policy-definition.ts";
import { configurationKey, configurationsOf } from "../../policy/configuration-keys.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { CollectedStatus } from "../state/collected-status.ts";

/** Older keys are dropped unless the definition has them. */
const KEYS_MAX = 2_000;

/** Begins the record of a new cluster, before its first definition. */
export function recordNothingRun(node: ThisNode): void {
  node.records.propose(RECORDS.haveRun, CLUSTER, []);
}

/**
 * Tracks the configurations that have run on any node. A cluster that an earlier release founded has no record, so
 * everything that is defined at the upgrade counts as having run.
 */
export class RunConfigurations {
  #recorded: readonly string[] | undefined;
  #keys: ReadonlySet<string> = new Set();
  readonly #uncommitted = new Set<string>();
  #seen = new WeakSet<object>();

  has(node: NodeFacts, key: string): boolean {
    return this.#committed(node).has(key) || this.#uncommitted.has(key);
  }

  /** Marks the order to start or stop a configuration that has never run. */
  marked(node: ThisNode, message: NodeMessage): NodeMessage {
    if (message.t !== "order" || message.order.kind !== "execute") return message;
    const { request } = message.order;
    if (!this.#isUntried(node, request)) return message;
    return { ...message, order: { kind: "execute", request: { ...request, isUntried: true } } };
  }

  /** Finds the configurations that run in the members' histories. */
  observe(node: NodeFacts, status: CollectedStatus): void {
    const committed = this.#committed(node);
    for (const name of status.memberNames()) {
      const histories = status.get(name)?.history ?? [];
      if (this.#seen.has(histories)) continue;
      this.#seen.add(histories);
      for (const history of histories) {
        if (!history.operations.some(showsRunning) || this.#seen.has(history)) continue;
        this.#seen.add(history);
        for (const key of keysIn(history, showsRunning))
          if (!committed.has(key)) this.#uncommitted.add(key);
      }
    }
  }

  /** The keys that the record should have; undefined if it needs no change. */
  nextKeys(node: ThisNode): string[] | undefined {
    const committed = this.#committed(node);
    const isFirst = this.#recorded === undefined;
    if (!isFirst && this.#uncommitted.size === 0) return undefined;
    const keys = [...new Set([...(isFirst ? definedKeys(node) : committed), ...this.#uncommitted])];
    const surplus = keys.length - KEYS_MAX;
    const defined = new Set(surplus > 0 ? definedKeys(node) : []);
    const kept = (key: string) => defined.has(key) || this.#uncommitted.has(key);
    return keys.filter((key, index) => index >= surplus || kept(key));
  }

  #isUntried(node: ThisNode, { operation, resource, agent, digest }: OperationRequest): boolean {
    if (operation !== "start" && operation !== "stop") return false;
    if (this.has(node, configurationKey(resource, agent, digest))) return false;
    if (this.#recorded === undefined && node.cib.definition !== undefined) return false;
    if (operation === "start") return true;
    // An operation's own parameters give the stop another digest than the start.
    const defined = configurationsOf(node.definition.policy, node.wall());
    return !defined.get(resourceIdOf(resource))?.keys.some((key) => this.has(node, key));
  }

  #committed({ cib }: NodeFacts): ReadonlySet<string> {
    const recorded = recordOf(cib, RECORDS.haveRun, CLUSTER);
    if (recorded === this.#recorded) return this.#keys;
    // The state of another epoch may lack keys that were committed here.
    if (!recorded || this.#recorded?.some((key, index) => key !== recorded[index]))
      this.#seen = new WeakSet();
    this.#recorded = recorded;
    this.#keys = new Set(recorded);
    for (const key of this.#uncommitted) if (this.#keys.has(key)) this.#uncommitted.delete(key);
    return this.#keys;
  }
}

export function agentOf({ agentClass, agentProvider, agentType }: ResourceHistory): AgentName {
  return { class: agentClass, type: agentType, ...(agentProvider && { provider: agentProvider }) };
}

export function keysIn(
  history: ResourceHistory,
  isWanted: (record: OperationRecord) => boolean,
): string[] {
  return history.operations
    .filter(isWanted)
    .map(({ digest = "" }) => configurationKey(history.resource, agentOf(history), digest));
}

/** The digest of a recurring operation includes its timeout, so it identifies no configuration. */
function showsRunning({ operation, intervalMs, status, rc }: OperationRecord): boolean {
  return intervalMs === 0 && status === EXECUTION.done && isActiveCode(rc) && operation !== "stop";
}

function definedKeys(node: ThisNode): string[] {
  const defined = configurationsOf(node.definition.policy, node.wall());
  return [...defined.values()].flatMap(({ keys }) => keys);
}
