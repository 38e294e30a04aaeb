import type { Millis } from "../../core/units.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { watchdogWait } from "./fencer-settings.ts";
import { arbitrationSettings, isPlainMajority, startsUnfenced } from "./quorum-policy.ts";

/**
 * Three default intervals. A shorter interval detects cable and power failures sooner, but does not
 * shorten the stall of a virtual processor while its hypervisor fetches a page.
 */
const STALL_FLOOR_MS: Millis = 300;

/**
 * Decides for how many silent daemons a node may wait while their hosts answer (`host-probes.ts`).
 *
 * A waiting node notices its own isolation later. That is harmful only if peers rely on it to
 * release resources in time (`release-waits.ts`). It then waits for one node at most, and only if
 * quorum survives any single loss. In that case, and with a watchdog (`watchdog-times.ts`), timing
 * depends on VRRP's bound, so the wait never exceeds it.
 */
export function hostPatience(
  definition: Definition,
): Pick<MessagingConfig, "waitsForHosts" | "stallFloorMs"> {
  if (reliesOnTimelyRelease(definition))
    return survivesAnySingleLoss(definition) ? { waitsForHosts: "one" } : {};
  if (watchdogWait(definition) > 0) return { waitsForHosts: "all" };
  return { waitsForHosts: "all", stallFloorMs: STALL_FLOOR_MS };
}

function reliesOnTimelyRelease(definition: Definition): boolean {
  const { fencingEnabled, harmlessTwice, noQuorumPolicy } = definition.choices;
  if (harmlessTwice || noQuorumPolicy === "freeze") return false;
  if (noQuorumPolicy === "ignore" && arbitrationSettings(definition).means === undefined)
    return false;
  return !fencingEnabled || startsUnfenced(definition);
}

function survivesAnySingleLoss(definition: Definition): boolean {
  const names = definition.nodes.map(({ name }) => name);
  const without = (lost: string) => names.filter((name) => name !== lost);
  return names.every((lost) => isPlainMajority({ definition }, without(lost)));
}
