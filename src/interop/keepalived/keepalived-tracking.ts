import type { Tracked } from "./keepalived-checks.ts";
import { OWNER } from "./keepalived-host.ts";
import type { KeepalivedHost, Unit } from "./keepalived-model.ts";

/**
 * Maps each tracked check to its weight; 0 means that a failure excludes the host. For sync group
 * members and the address owner, keepalived ignores weighted scripts and the weights of interfaces
 * (vrrp.c, vrrp_complete_instance). The group itself may use weights.
 */
export function trackedOf(
  unit: Unit,
  hosts: readonly KeepalivedHost[],
  remarks: string[],
): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const host of hosts) {
    const groups = host.groups.filter(({ name }) => name === unit.group);
    const instances = unit.instances.get(host.name) ?? [];
    const isOwned = instances.some(({ priority }) => priority === OWNER);
    const weightOf = ({ check, weight }: Tracked) => weight ?? host.checks.get(check)?.weight ?? 0;
    for (const each of groups.flatMap(({ tracked }) => tracked)) {
      found.set(each.check, isOwned ? 0 : weightOf(each));
    }
    const isMember = groups.length > 0 && !groups.some(({ hasWeights }) => hasWeights);
    for (const each of instances.flatMap(({ tracked }) => tracked)) {
      const weight = weightOf(each);
      if (weight === 0 || !(isMember || isOwned)) found.set(each.check, weight);
      else if (each.isLink) found.set(each.check, 0);
      else {
        const who = isMember ? "a member of a sync group" : `a host with priority ${OWNER}`;
        remarks.push(
          ineffectiveCheckRemark(each.check, unit.id, `${who} tracks no script with a weight`),
        );
      }
    }
  }
  return found;
}

/** Builds the remark for a check that is omitted because it had no effect in keepalived. */
export function ineffectiveCheckRemark(check: string, resource: string, reason: string): string {
  return `- ${check} is left out: it never moved ${resource}, because ${reason}; to make the check move it: requires: ${check}`;
}
