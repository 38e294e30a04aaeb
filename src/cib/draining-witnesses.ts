import type { Cib, CibCommand } from "../model/cluster/cib.ts";
import type { Definition } from "../model/definition/definition.ts";
import { nodesWith, recordCommand } from "./record-access.ts";
import { RECORDS } from "./records.ts";

/*
 * A node that has become a witness is draining while it may still run resources. It is planned for like a node in
 * standby, and fenced if it is lost, also by a DC that has never seen its status.
 */

/** The commands to commit before the definition `next`. They have no effect if that is then refused. */
export function drainingMarks(current: Definition, next: Definition): CibCommand[] {
  return current.nodes
    .filter(({ name, role }) => role !== "witness" && isWitness(next, name))
    .map(({ name }) => recordCommand(RECORDS.draining, name, true));
}

export function drainingWitnesses(cib: Cib, definition: Definition): string[] {
  return nodesWith(cib, RECORDS.draining).filter((node) => isWitness(definition, node));
}

/** Whether the node is a witness that is known to run nothing. */
export function isIdleWitness(cib: Cib, definition: Definition, name: string): boolean {
  return isWitness(definition, name) && !drainingWitnesses(cib, definition).includes(name);
}

function isWitness({ nodes }: Definition, node: string): boolean {
  return nodes.some(({ name, role }) => name === node && role === "witness");
}
