import type { Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import { GRACE_RECORD } from "../../model/definition/grace-period.ts";
import { quickness } from "../../policy/quick-resources.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { RecordWriter } from "../state/node-records.ts";

const cache = new WeakMap<Cib, ReadonlyMap<string | undefined, Millis>>();

function recordsOf({ cib }: NodeFacts): ReadonlyMap<string | undefined, Millis> {
  let records = cache.get(cib);
  if (records === undefined) {
    const own = (cib.attributes ?? []).filter(({ name }) => name === GRACE_RECORD);
    records = new Map(own.map(({ node, value }) => [node, Number(value) || 0]));
    cache.set(cib, records);
  }
  return records;
}

/** Rule 3: how long a silent peer may keep its resources. */
export function peerGraceMs(node: NodeFacts, peer: string): Millis {
  const record = recordsOf(node).get(peer);
  return record === undefined ? 0 : Math.max(record, quickness(node.definition).graceMs);
}

/**
 * Ensures that no node keeps its resources for longer than the others wait, even while the setting
 * changes.
 *
 * 1. Once it has heard every node, the DC records in the CIB which grace period each one has in force.
 * 2. A node keeps its resources for the lowest of its definition's value and all records. It has no grace
 *    if a record is missing.
 * 3. The others wait for the higher of their definition's value and the silent node's record.
 */
export class GraceAgreement {
  readonly #writer = new RecordWriter();

  /** Rule 2. */
  ownGraceMs(node: NodeFacts): Millis {
    const records = recordsOf(node);
    let graceMs = quickness(node.definition).graceMs;
    for (const { name } of node.definition.nodes) {
      graceMs = Math.min(graceMs, records.get(name) ?? 0);
    }
    return graceMs;
  }

  /** The nodes that have no record and were never heard. Until they are, no node has a grace to wait for. */
  #unheard(node: NodeFacts): string[] {
    const records = recordsOf(node);
    return node.definition.nodes
      .map(({ name }) => name)
      .filter((name) => name !== node.self && !node.incarnations.has(name) && !records.has(name));
  }

  /** The nodes because of which the definition's grace period is not fully in force. */
  lagging(node: NodeFacts): string[] {
    const { graceMs } = quickness(node.definition);
    const unheard = graceMs === 0 ? [] : this.#unheard(node);
    if (unheard.length > 0) return unheard;
    // The records of members follow within a moment.
    return node.definition.nodes
      .map(({ name }) => name)
      .filter((name) => !node.members().has(name) && (recordsOf(node).get(name) ?? 0) < graceMs);
  }

  /** Rule 1, on the DC. */
  record(node: ThisNode, membership: Membership): void {
    const { graceMs } = quickness(node.definition);
    const version = node.cib.definition?.version;
    const records = recordsOf(node);
    if (version === undefined) return;
    for (const name of node.members().keys()) {
      if (graceMs === (records.get(name) ?? 0)) continue;
      if (name !== node.self && membership.definitionVersionOf(name) !== version) continue;
      if (!records.has(name) && this.#unheard(node).length > 0) continue;
      this.#writer.write(node, name, GRACE_RECORD, graceMs === 0 ? undefined : String(graceMs));
    }
  }
}
