import type { CollectedStatus } from "../state/collected-status.ts";

/** The observable conditions that may have caused a failure. */
export interface Surroundings {
  /** Members with their incarnations. */
  readonly members: ReadonlySet<string>;
  readonly definitionVersion: number;
  /** Interfaces that can't serve an address at present: `node1 interface-fault-vip`. */
  readonly faults: ReadonlySet<string>;
  /** For each node, the time at which the agent of a failed resource last changed. */
  readonly agentChanges: ReadonlySet<string>;
}

/** The prefix of the attribute that a node sets if it cannot serve a resource's address. */
const FAULT = "interface-fault-";

/** The attribute in which a daemon records when the file of a failed agent changed. */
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

/** Whether a node joined, an interface recovered, or an agent or the definition changed. */
export function isBetter(now: Surroundings, before: Surroundings): boolean {
  if (now.definitionVersion !== before.definitionVersion) return true;
  if ([...now.members].some((member) => !before.members.has(member))) return true;
  if ([...now.agentChanges].some((change) => !before.agentChanges.has(change))) return true;
  return [...before.faults].some((fault) => !now.faults.has(fault));
}
