import { openFencing } from "../../cib/away-nodes.ts";
import { recordOf } from "../../cib/record-access.ts";
import type { Overlap } from "../../cib/record-codecs.ts";
import { RECORDS } from "../../cib/records.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { isDc } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";

/** The last overlap of each node. The CIB keeps it until an operator acknowledges it. */
export class Overlaps {
  readonly #node: ThisNode;
  readonly #unrecorded = new Map<string, Overlap>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  of(name: string): Overlap | undefined {
    return this.#unrecorded.get(name) ?? recordOf(this.#node.cib, RECORDS.overlap, name);
  }

  add(name: string, overlap: Overlap): void {
    this.#unrecorded.set(name, { ...overlap, foundAt: Math.round(overlap.foundAt) });
  }

  /** The overlap that has disproved the node's open fencing record. The node must be fenced again. */
  unresolved(name: string): Overlap | undefined {
    const record = openFencing(this.#node.cib.fencing, name);
    const overlap = record && this.of(name);
    return overlap?.id === record?.id && !overlap?.isIsolated ? overlap : undefined;
  }

  /** Forgets the resolved overlaps that involve one of the resources and the node; undefined matches all. */
  acknowledge(wanted: ReadonlySet<string> | undefined, where: string | undefined): void {
    const node = this.#node;
    for (const { name } of isDc(node) ? node.definition.nodes : []) {
      const isMeant = this.of(name)?.resources.some((id) => wanted?.has(id) ?? true);
      if (isMeant && (where ?? name) === name && this.unresolved(name) === undefined)
        node.records.write(RECORDS.overlap, name, undefined);
    }
  }

  reconcile(): void {
    const node = this.#node;
    for (const [name, overlap] of this.#unrecorded) {
      // A later DC may have found the same overlap.
      if (recordOf(node.cib, RECORDS.overlap, name)?.id === overlap.id)
        this.#unrecorded.delete(name);
      else if (isDc(node)) node.records.write(RECORDS.overlap, name, overlap);
    }
  }
}

/** Whether an action starts or promotes one of these primitives. */
export function activates(
  { operation, resource = "" }: PlanAction,
  primitives: readonly string[],
): boolean {
  return (
    ["start", "promote", "migrate_to"].includes(operation) &&
    primitives.includes(resourceIdOf(resource))
  );
}
