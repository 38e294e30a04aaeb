import { openFencing } from "../../cib/away-nodes.ts";
import type { WallTime } from "../../core/units.ts";
import { resourceIdOf } from "../../model/definition/instance-id.ts";
import type { PlanAction } from "../../model/reports/plan.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { RecordWriter, recorded } from "../state/node-records.ts";

/** A permanent node attribute: the fields of an `Overlap`, separated by spaces. */
const OVERLAP = "#fencing-overlap";

/** A node ran resources that require fencing while it was recorded as off. */
export interface Overlap {
  /** The id of the fencing record. */
  readonly id: string;
  readonly foundAt: WallTime;
  /** The fencing cut the node off from storage or the network. It remains valid although the node runs. */
  readonly isIsolated: boolean;
  readonly resources: readonly string[];
}

/** The last overlap of each node. The CIB keeps it until an operator acknowledges it. */
export class Overlaps {
  readonly #writer = new RecordWriter();
  readonly #unrecorded = new Map<string, string>();

  of(node: NodeFacts, name: string): Overlap | undefined {
    const text = this.#unrecorded.get(name) ?? recorded(node, name, OVERLAP);
    if (text === undefined) return undefined;
    const [id = "", at, isIsolated, ...resources] = text.split(" ");
    return { id, foundAt: Number(at), isIsolated: isIsolated === "true", resources };
  }

  add(name: string, { id, foundAt, isIsolated, resources }: Overlap): void {
    this.#unrecorded.set(name, [id, Math.round(foundAt), isIsolated, ...resources].join(" "));
  }

  /** The overlap that has disproved the node's open fencing record. The node must be fenced again. */
  unresolved(node: NodeFacts, name: string): Overlap | undefined {
    const record = openFencing(node.cib.fencing, name);
    const overlap = record && this.of(node, name);
    return overlap?.id === record?.id && !overlap?.isIsolated ? overlap : undefined;
  }

  /** Forgets the resolved overlaps that involve one of the resources and the node; undefined matches all. */
  acknowledge(
    node: ThisNode,
    wanted: ReadonlySet<string> | undefined,
    where: string | undefined,
  ): void {
    for (const { name } of isDc(node) ? node.definition.nodes : []) {
      const isMeant = this.of(node, name)?.resources.some((id) => wanted?.has(id) ?? true);
      if (isMeant && (where ?? name) === name && this.unresolved(node, name) === undefined)
        this.#writer.write(node, name, OVERLAP, undefined);
    }
  }

  settle(node: ThisNode): void {
    for (const [name, text] of this.#unrecorded) {
      // A later DC may have found the same overlap.
      const id = recorded(node, name, OVERLAP)?.split(" ")[0];
      if (text.startsWith(`${id} `)) this.#unrecorded.delete(name);
      else if (isDc(node)) this.#writer.write(node, name, OVERLAP, text);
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
