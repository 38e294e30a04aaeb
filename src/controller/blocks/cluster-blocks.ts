import { openFencing } from "../../cib/away-nodes.ts";
import type { BlockRecord } from "../../cib/block-records.ts";
import { CLUSTER, recordOf, reportsOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { note } from "../../core/note.ts";
import type { Instant, Millis } from "../../core/units.ts";
import { isFailureAttribute } from "../../lrm/failcounts.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { ClusterStatus, NodeStatus } from "../../model/cluster/cluster-status.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PolicyDefinition } from "../../model/definition/policy-definition.ts";
import type { Plan } from "../../model/reports/plan.ts";
import { configurationsOf } from "../../policy/configuration-keys.ts";
import { isDc } from "../contracts/node-facts.ts";
import { historyOf } from "../contracts/status-delta.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { type InputWait, waitFor } from "../holds/hold-rules.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { WATCHDOG } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { coveringIn, namesOf } from "./block-coverage.ts";
import { agentOf, keysIn, RunConfigurations } from "./run-configurations.ts";

/** The records are updated with every plan, and at this interval during a long transition. */
const RECORD_INTERVAL_MS: Millis = 1_000;

/**
 * Keeps a mistake in one resource from costing a node.
 *
 * 1. The coordinator marks the starts and stops of configurations that have never run.
 * 2. If such a stop fails, the node blocks the instance and reports that (`lrm/local-blocks.ts`).
 * 3. The planner gets a ban instead of the instance's history, so it plans no fencing.
 * 4. The DC records the block. While the node is away the record applies, until a device has fenced the node or an
 *    operator confirms. The wait for a watchdog is not enough, because of rule 5.
 * 5. Once the node sees the record, the instance no longer counts as active there. It then neither starves the
 *    watchdog nor prevents a clean leave.
 */
export class ClusterBlocks {
  readonly haveRun = new RunConfigurations();
  readonly #node: ThisNode;
  readonly #coordinator: Coordinator;
  readonly #status: CollectedStatus;
  /** The ids of absent nodes' blocks that the next record omits. */
  readonly #confirmed = new Set<string>();
  #plan: Plan | undefined;
  #dueAt: Instant = 0;
  #followed: Cib | undefined;

  constructor(node: ThisNode, coordinator: Coordinator) {
    this.#node = node;
    this.#coordinator = coordinator;
    this.#status = coordinator.status;
  }

  /** The current blocks of all nodes. */
  list(): BlockRecord[] {
    return this.#node.definition.nodes.flatMap(({ name }) => this.on(name));
  }

  /** The current blocks of a node, as they apply to a policy. */
  on(name: string, policy: PolicyDefinition = this.#node.definition.policy): BlockRecord[] {
    const { cib, by } = this.#node;
    const known = recordedBlocks(cib).filter(({ node }) => node === name);
    const status = by !== undefined && this.#status.isMember(name) && this.#status.get(name);
    if (!status && (known.length === 0 || isOff(cib, name))) return [];
    const blocks = status
      ? reportsOf(status.attributes, RECORDS.ownBlock).map(
          ([instance, block]) =>
            known.find(({ id }) => id === block.id) ??
            this.#newRecord(name, { instance, ...block }),
        )
      : known;
    return blocks.map((block) => coveringIn(policy, block, cib, this.#node.wall()));
  }

  /** The blocks of these resources on a node. An undefined argument matches all. */
  find(resources: ReadonlySet<string> | undefined, node: string | undefined): BlockRecord[] {
    return this.list().filter(
      (block) =>
        (node ?? block.node) === block.node &&
        namesOf(block).some((name) => resources?.has(name) ?? true),
    );
  }

  /** Rule 3: the hold `BLOCKED`. */
  wait(
    policy: PolicyDefinition,
    remnants: readonly { readonly blocks: readonly BlockRecord[] }[],
  ): InputWait | undefined {
    const all = remnants.flatMap(({ blocks }) => blocks);
    const wait = waitFor(new Set(all.map(({ node }) => node)));
    const blocks = all.flatMap(({ node, covered }) =>
      covered.map((resource) => ({ resource, node, hasRun: this.#hasRun(policy, resource) })),
    );
    const apply = (status: ClusterStatus): ClusterStatus => {
      return { ...status, blocks, nodes: status.nodes.map((node) => all.reduce(without, node)) };
    };
    return wait && { ...wait, resources: blocks.map(({ resource }) => resource), apply };
  }

  /** Rules 4 and 5. */
  reconcile(): void {
    const { plan, runner, settled } = this.#coordinator;
    const isPlanDelayed = runner.isIdle && !settled;
    const node = this.#node;
    if (node.cib !== this.#followed) this.#follow();
    if (!isDc(node)) this.#confirmed.clear();
    // A commit after a delayed last plan would unsettle the cluster just as `--wait` returns.
    const isDue = plan !== this.#plan || node.now >= this.#dueAt || isPlanDelayed;
    if (node.by === undefined || !isDue) return;
    this.#plan = plan;
    this.#dueAt = node.now + RECORD_INTERVAL_MS;
    this.haveRun.observe(node, this.#status);
    if (!isDc(node) || node.cib.definition === undefined) return;
    const keys = this.haveRun.nextKeys(node);
    if (keys !== undefined) node.records.write(RECORDS.haveRun, CLUSTER, keys);
    const all = this.list();
    for (const id of this.#confirmed)
      if (!all.some((each) => each.id === id && !this.#status.isMember(each.node)))
        this.#confirmed.delete(id);
    const blocks = all.filter(({ id }) => !this.#confirmed.has(id));
    node.records.write(RECORDS.blocks, CLUSTER, blocks);
  }

  /** Orders a member to end a block. Without `confirmedBy`, the node runs the stop again. */
  unblock({ node: name, instance: resource, id }: BlockRecord, confirmedBy?: string): void {
    const node = this.#node;
    const { by } = node;
    if (by === undefined) return;
    const order = { kind: "unblock", term: by.term, resource, id, confirmedBy } as const;
    if (this.#status.isMember(name)) node.send(name, { t: "order", by, order });
  }

  /** Ends these blocks, but none that has begun since the operator looked. */
  confirm(ids: readonly string[], author: string): { resource: string; node: string }[] {
    const blocks = this.list().filter(({ id }) => ids.includes(id));
    this.#dueAt = 0;
    return blocks.map((block) => {
      const { instance: resource, node } = block;
      const message = `${author} confirmed that ${resource} is stopped on ${node}`;
      this.#node.out.push(note("warn", "stop-confirmed", message, { resource, target: node }));
      this.#confirmed.add(block.id);
      this.unblock(block, author);
      return { resource, node };
    });
  }

  #follow(): void {
    const node = this.#node;
    this.#followed = node.cib;
    const ids = recordedBlocks(node.cib).flatMap((each) =>
      each.node === node.self ? each.id : [],
    );
    if (ids.length > 0) node.events.add("lrm", { kind: "blocks-recorded", ids });
  }

  /** If the resource has just been removed, any that has never run may be its new name. */
  #newRecord(node: string, block: Pick<BlockRecord, "id" | "cause" | "instance">): BlockRecord {
    const { policy } = this.#node.definition;
    const defined = configurationsOf(policy, this.#node.wall());
    const id = resourceIdOf(block.instance);
    const history = historyOf(block.instance, this.#status.get(node)?.history ?? []);
    return {
      ...{ ...block, node, covered: [id] },
      keys: history ? keysIn(history, ({ operation }) => operation === "stop") : [],
      agent: history ? agentOf(history) : defined.get(id)?.agent,
      unrelated: [...defined.keys()].filter(
        (each) => defined.has(id) || this.#hasRun(policy, each),
      ),
    };
  }

  #hasRun(policy: PolicyDefinition, resource: string): boolean {
    const keys = configurationsOf(policy, this.#node.wall()).get(resource)?.keys ?? [];
    return keys.some((key) => this.haveRun.has(this.#node, key));
  }
}

function recordedBlocks(cib: Cib): readonly BlockRecord[] {
  return recordOf(cib, RECORDS.blocks, CLUSTER) ?? [];
}

function isOff({ fencing }: Cib, node: string): boolean {
  const record = openFencing(fencing, node);
  if (record === undefined) return false;
  return record.outcome === "confirmed-by-operator" || record.device !== WATCHDOG;
}

function without(status: NodeStatus, { node, instance }: BlockRecord): NodeStatus {
  if (status.name !== node) return status;
  const attributes = [...status.attributes].filter(([name]) => !isFailureAttribute(name, instance));
  const history = status.history.filter(({ resource }) => resource !== instance);
  return { ...status, attributes: new Map(attributes), history };
}
