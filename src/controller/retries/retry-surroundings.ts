import type { CollectedStatus } from "../state/collected-status.ts";

/** What can be seen to change, and may have been why something failed. */
export interface Surroundings {
  /** Members with their incarnations. */
  readonly members: ReadonlySet<string>;
  readonly definitionVersion: number;
  /** Interfaces that can't serve an address at present: `node1 interface-fault-vip`. */
  readonly faults: ReadonlySet<string>;
  /** Nodes, each with the time at which the agent of something that failed there changed last. */
  readonly agentChanges: ReadonlySet<string>;
}

/** A node notes it where the address of a resource can't be served there. */
const FAULT = "interface-fault-";

/** When the file of an agent that had failed was found changed; set by the daemon of that node. */
export const AGENT_CHANGED = "agent-changed";

export function surroundingsOf(statuses: CollectedStatus, definitionVersion: number): Surroundings {
  const members = new Set<string>();
  const faults = new Set<string>();
  const agentChanges = new Set<string>();
  for (const node of statuses.memberNames()) {
    const status = statuses.get(node);
    members.add(`${node} ${status?.incarnation}`);
    const changedAt = status?.attributes[AGENT_CHANGED];
    if (changedAt !== undefined) agentChanges.add(`${node} ${changedAt}`);
    for (const name of Object.keys(status?.attributes ?? {})) {
      if (name.startsWith(FAULT)) faults.add(`${node} ${name}`);
    }
  }
  return { members, definitionVersion, faults, agentChanges };
}

/** A node joined, an interface is back, an agent was mended, or the definition is another one. */
export function isBetter(now: Surroundings, before: Surroundings): boolean {
  if (now.definitionVersion !== before.definitionVersion) return true;
  if ([...now.members].some((member) => !before.members.has(member))) return true;
  if ([...now.agentChanges].some((change) => !before.agentChanges.has(change))) return true;
  return [...before.faults].some((fault) => !now.faults.has(fault));
}
