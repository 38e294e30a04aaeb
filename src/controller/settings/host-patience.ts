import type { Millis } from "../../core/units.ts";
import type { MessagingConfig } from "../../model/cluster/peer.ts";
import type { Definition } from "../../model/definition/definition.ts";
import { watchdogWait } from "./fencer-settings.ts";
import { arbitrationSettings, isPlainMajority, startsUnfenced } from "./quorum-policy.ts";

/**
 * Three default intervals. A shorter interval is for noticing cables and power sooner: it does not shorten the time
 * for which a virtual processor stands still while its hypervisor fetches a page.
 */
const STALL_FLOOR_MS: Millis = 300;

/**
 * For which silent daemons a node may wait while their hosts answer (`host-probes.ts`). A node that waits
 * notices later that it is cut off. That does harm only where the others count on its letting go in time
 * (`release-time.ts`); there it waits only for a single node, and only if the rest has quorum without any one.
 * There, and with a watchdog (`watchdog-times.ts`), the times rest on VRRP's bound, so no node waits beyond it.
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
