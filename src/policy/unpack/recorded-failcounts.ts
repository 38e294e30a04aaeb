import { lastFailureId } from "../../model/agents/last-failure.ts";
import type { OperationRecord } from "../../model/cluster/cluster-status.ts";
import { addScores, parseLooseScore } from "../../model/definition/score.ts";
import type { FoundState, Node, Resource } from "../state/entities.ts";
import { isBundled, stripInstance } from "../state/resource-state.ts";
import type { Failcount } from "../state/working-parts.ts";
import type { WorkingSet } from "../state/working-set.ts";

/**
 * Failcounts are stored in the node attributes `fail-count-RESOURCE#OPERATION_INTERVAL`, with
 * matching `last-failure-` attributes. Pacemaker before 1.1.17 omitted the part after #; both forms
 * are read.
 */
export interface FailcountQuery {
  /** Exclude failures older than the failure timeout. */
  readonly effective: boolean;
  /** Include the failures of resources inside this container. */
  readonly fillers: boolean;
  /** Consider only this result when checking whether on-fail=block prevents expiry. */
  readonly record?: OperationRecord;
}

interface NodeFailcounts {
  readonly size: number;
  /** By the name of the resource as in the attribute, instance number included. */
  readonly counts: Map<string, number>;
  readonly times: Map<string, number>;
  /** Maps each base name to its names with instance numbers. */
  readonly instances: Map<string, string[]>;
}

/** Looks up failcounts, parsing each node's attributes only once. */
export class Failcounts {
  readonly #ws: WorkingSet;
  readonly #nodes = new Map<Node, NodeFailcounts>();

  constructor(ws: WorkingSet) {
    this.#ws = ws;
  }

  failcount(resource: Resource, node: Node, query: FailcountQuery): Failcount {
    const { config } = resource;
    let { count, lastFailure } = this.#recorded(resource, node);
    if (count > 0 && config.failureTimeoutMs > 0 && blocks(resource, node, query.record)) {
      const message = `failures of ${resource.id} do not expire: on-fail=block requires an operator`;
      this.#ws.notice("warn", "failure-timeout-ignored", message);
      config.failureTimeoutMs = 0;
    }
    if (query.effective && count > 0 && lastFailure > 0 && config.failureTimeoutMs > 0) {
      const timeout = Math.ceil(config.failureTimeoutMs / 1000);
      if (this.#ws.nowSeconds > lastFailure + timeout) count = 0;
    }
    if (!query.fillers || isBundled(resource)) return { count, lastFailure };
    for (const filler of resource.fillers) {
      const inner = this.failcount(filler, node, query);
      count += inner.count;
      lastFailure = Math.max(lastFailure, inner.lastFailure);
    }
    return { count, lastFailure };
  }

  /** Whether the node has no failcounts. */
  noneOn(node: Node): boolean {
    return this.#nodeFailcounts(node).size === 0;
  }

  #recorded(resource: Resource, node: Node): { count: number; lastFailure: number } {
    const known = this.#nodeFailcounts(node);
    if (known.size === 0) return { count: 0, lastFailure: 0 };
    const name = resource.found.historyId ?? resource.id;
    if (resource.cloneConfig.isUnique) return totals(known, [name]);
    const base = stripInstance(name);
    return totals(known, [base, ...(known.instances.get(base) ?? [])]);
  }

  #nodeFailcounts(node: Node): NodeFailcounts {
    const cached = this.#nodes.get(node);
    if (cached !== undefined) return cached;
    const found = readFailcounts(node.attributes);
    this.#nodes.set(node, found);
    return found;
  }
}

function totals(known: NodeFailcounts, names: readonly string[]) {
  let [count, lastFailure] = [0, 0];
  for (const name of names) {
    count = addScores(count, known.counts.get(name) ?? 0);
    lastFailure = Math.max(lastFailure, known.times.get(name) ?? 0);
  }
  return { count, lastFailure };
}

const ATTRIBUTE = /^(fail-count|last-failure)-(.+?)(?:#.+_\d+)?$/;

function readFailcounts(attributes: ReadonlyMap<string, string>): NodeFailcounts {
  const counts = new Map<string, number>();
  const times = new Map<string, number>();
  const instances = new Map<string, string[]>();
  for (const [attribute, value] of attributes) {
    const found = ATTRIBUTE.exec(attribute);
    if (found === null) continue;
    const name = found[2]!;
    const base = stripInstance(name);
    if (base !== name) {
      const same = instances.get(base) ?? [];
      if (!same.includes(name)) instances.set(base, [...same, name]);
    }
    if (found[1] === "fail-count") {
      counts.set(name, addScores(counts.get(name) ?? 0, parseLooseScore(value) ?? 0));
    } else if (/^\s*\d+/.test(value)) {
      times.set(name, Math.max(times.get(name) ?? 0, Number.parseInt(value, 10)));
    }
  }
  return { size: counts.size, counts, times, instances };
}

/** Whether one of the failures is of an operation with an explicit on-fail=block. */
function blocks(resource: Resource, node: Node, record: OperationRecord | undefined): boolean {
  const blocking = resource.config.operations.filter(
    (each) => each.options.get("on-fail") === "block",
  );
  if (blocking.length === 0) return false;
  const entries = record === undefined ? recordsOf(resource.found, node) : [record];
  const name = stripInstance(resource.id);
  return blocking.some((operation) =>
    entries.some((each) => {
      if (each.operation.toLowerCase() !== operation.name.toLowerCase()) return false;
      if (each.intervalMs !== operation.intervalMs) return false;
      if (each.id === lastFailureId(name)) return true;
      const own = each.id === `${name}_${operation.name}_${operation.intervalMs}`;
      return own && each.rc !== (each.expectedRc ?? -1);
    }),
  );
}

function recordsOf(found: FoundState, node: Node): readonly OperationRecord[] {
  return (found.histories[node.index]?.entries ?? []).map((entry) => entry.record);
}
