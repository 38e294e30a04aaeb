import { recordOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import { quickness } from "../../policy/quick-resources.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

function recordedMs({ cib }: NodeFacts, name: string): Millis | undefined {
  return recordOf(cib, RECORDS.gracePeriod, name);
}

/** Rule 3: how long a silent peer may keep its resources. */
export function peerGraceMs(node: NodeFacts, peer: string): Millis {
  const record = recordedMs(node, peer);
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
  /** Rule 2. */
  ownGraceMs(node: NodeFacts): Millis {
    let graceMs = quickness(node.definition).graceMs;
    for (const { name } of node.definition.nodes) {
      graceMs = Math.min(graceMs, recordedMs(node, name) ?? 0);
    }
    return graceMs;
  }

  /** The nodes that have no record and were never heard. Until they are, no node has a grace to wait for. */
  #unheard(node: NodeFacts): string[] {
    return node.definition.nodes
      .map(({ name }) => name)
      .filter(
        (name) =>
          name !== node.self &&
          !node.incarnations.has(name) &&
          recordedMs(node, name) === undefined,
      );
  }

  /** The nodes because of which the definition's grace period is not fully in force. */
  lagging(node: NodeFacts): string[] {
    const { graceMs } = quickness(node.definition);
    const unheard = graceMs === 0 ? [] : this.#unheard(node);
    if (unheard.length > 0) return unheard;
    // The records of members follow within a moment.
    return node.definition.nodes
      .map(({ name }) => name)
      .filter((name) => !node.members().has(name) && (recordedMs(node, name) ?? 0) < graceMs);
  }

  /** Rule 1, on the DC. */
  record(node: ThisNode, membership: Membership): void {
    const { graceMs } = quickness(node.definition);
    const version = node.cib.definition?.version;
    if (version === undefined) return;
    for (const name of node.members().keys()) {
      if (graceMs === (recordedMs(node, name) ?? 0)) continue;
      if (name !== node.self && membership.definitionVersionOf(name) !== version) continue;
      if (recordedMs(node, name) === undefined && this.#unheard(node).length > 0) continue;
      node.records.write(RECORDS.gracePeriod, name, graceMs);
    }
  }
}
