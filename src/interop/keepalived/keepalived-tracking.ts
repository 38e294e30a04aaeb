import { questionOf, type Tracked, type TrackedCheck } from "./keepalived-checks.ts";
import { OWNER } from "./keepalived-host.ts";
import type { KeepalivedHost, Unit } from "./keepalived-model.ts";

type Plain = Record<string, unknown>;

export interface Tracking {
  /** The priority that a host loses when a check fails; 0 means that the failure excludes it. */
  readonly weights: ReadonlyMap<string, number>;
  /** The priority that each host gains while all its checks pass. */
  readonly gains: ReadonlyMap<string, number>;
}

interface MergedCheck extends Omit<TrackedCheck, "command"> {
  readonly name: string;
  readonly commands: Map<string, readonly string[]>;
}

/**
 * Adds the checks of a resource to `checks`. Hosts share a check if its name, weight and timing
 * agree. It runs each host's own command, and passes on the hosts that do not track it.
 */
export function trackingOf(
  unit: Unit,
  hosts: readonly KeepalivedHost[],
  checks: Plain,
  remarks: string[],
): Tracking {
  const merged = new Map<string, MergedCheck>();
  const gains = new Map<string, number>();
  for (const host of hosts) {
    for (const [name, signed] of trackedOn(host, unit, remarks)) {
      const { command, timing } = host.checks.get(name)!;
      const weight = Math.abs(signed);
      const key = JSON.stringify([name, weight, timing]);
      const commands = merged.get(key)?.commands ?? new Map(hosts.map((each) => [each.name, []]));
      merged.set(key, { name, weight, timing, commands: commands.set(host.name, [command]) });
      gains.set(host.name, (gains.get(host.name) ?? 0) + Math.max(0, signed));
    }
  }
  const weights = [...merged.values()].map(({ name, weight, timing, commands }) => {
    const settings = { ...questionOf(commands), ...timing };
    return [addCheck(checks, name, settings), weight] as const;
  });
  return { weights: new Map(weights), gains };
}

/** Returns the check's name, with a number if another check has that name. */
function addCheck(checks: Plain, wanted: string, settings: Plain): string {
  for (let n = 1; ; n++) {
    const name = n === 1 ? wanted : `${wanted}-${n}`;
    checks[name] ??= settings;
    if (JSON.stringify(checks[name]) === JSON.stringify(settings)) return name;
  }
}

/**
 * Maps each check that a host tracks to its weight. For sync group members and the address owner,
 * keepalived ignores weighted scripts and the weights of interfaces (vrrp.c,
 * vrrp_complete_instance). The group itself may use weights.
 */
function trackedOn(host: KeepalivedHost, unit: Unit, remarks: string[]): Map<string, number> {
  const found = new Map<string, number>();
  const groups = unit.groups.get(host.name) ?? [];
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
  return found;
}

/** Builds the remark for a check that is omitted because it had no effect in keepalived. */
export function ineffectiveCheckRemark(check: string, resource: string, reason: string): string {
  return `- ${check} is left out: its result never moved ${resource}, because ${reason}; to make the check move it: requires: ${check}`;
}

/** A command that names keepalived, a script file, or a program outside the system's directories. */
const MAY_STOP_KEEPALIVED =
  /keepalived|\.(sh|bash|py|pl)\b|(^|\s)\/(etc|opt|root|home|srv|data|usr\/local)\//;

/** Describes the dropped checks that may have moved an address by stopping keepalived, whatever their result. */
export function selfStoppingChecks(tracked: Plain, kept: Plain): string[] {
  return Object.entries(tracked)
    .filter(([name]) => !Object.hasOwn(kept, name))
    .filter(([, check]) => MAY_STOP_KEEPALIVED.test(String((check as Plain)["command"])))
    .map(
      ([name]) =>
        `the check ${name} is left out, but may have moved the address by stopping keepalived: if so, make it exit 1 instead, remove its weight, and import again`,
    );
}
