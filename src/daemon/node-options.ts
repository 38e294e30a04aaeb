import { readFileSync } from "node:fs";
import type { NodeOptions } from "../controller/contracts/node-start.ts";
import type { Instant } from "../core/units.ts";
import { VERSION } from "../core/version.ts";
import { localPlanners, localTimeZone } from "./local-planner.ts";
import type { Preparation } from "./preparation.ts";

/** The options of the node's machine that come from this host and its stored state. */
export function nodeOptions(
  { node, incarnation, definition, offline, raft }: Preparation,
  now: Instant,
): Omit<NodeOptions, "environment"> {
  // Fills the cache now, because any node may have to plan during its first takeover.
  localTimeZone();
  return {
    self: node,
    incarnation,
    definition,
    offline,
    stored: raft,
    ...localPlanners(),
    timeZone: localTimeZone,
    awaitsLinks: true,
    version: VERSION,
    ...bootOf(),
    now,
    wall: Date.now(),
  };
}

/** The kernel's boot id; absent without /proc. */
export function bootOf(): { readonly boot?: string } {
  try {
    return { boot: readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim() };
  } catch {
    return {};
  }
}
