import type { Cib, CibCommand } from "../model/cluster/cib.ts";
import type { Definition } from "../model/definition/definition.ts";

/**
 * A permanent attribute of a node that has become a witness and may still run resources. The node is planned for like
 * one in standby, and fenced if it is lost, also by a DC that has never seen its status.
 */
export const DRAINING_RECORD = "#fencing-draining";

/** The commands to commit before the definition `next`. They have no effect if that is then refused. */
export function drainingMarks(current: Definition, next: Definition): CibCommand[] {
  return current.nodes
    .filter(({ name, role }) => role !== "witness" && isWitness(next, name))
    .map(({ name }) => ({ kind: "set-attribute", node: name, name: DRAINING_RECORD, value: "1" }));
}

export function drainingWitnesses(cib: Cib, definition: Definition): string[] {
  return (cib.attributes ?? []).flatMap(({ node = "", name }) =>
    name === DRAINING_RECORD && isWitness(definition, node) ? node : [],
  );
}

/** Whether the node is a witness that is known to run nothing. */
export function isIdleWitness(cib: Cib, definition: Definition, name: string): boolean {
  return isWitness(definition, name) && !drainingWitnesses(cib, definition).includes(name);
}

function isWitness({ nodes }: Definition, node: string): boolean {
  return nodes.some(({ name, role }) => name === node && role === "witness");
}
