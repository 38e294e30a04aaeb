import { readFileSync } from "node:fs";
import type { NodeOptions } from "../controller/node-parts.ts";
import type { Instant } from "../core/units.ts";
import { VERSION } from "../core/version.ts";
import { localPlanners, localTimeZone } from "./local-planner.ts";
import type { Preparation } from "./preparation.ts";

/** What a node's machine gets to know of this host and of its state on disk. */
export function nodeOptions(
  { node, incarnation, definition, raft }: Preparation,
  now: Instant,
): Omit<NodeOptions, "environment"> {
  // Any node may have to plan in its first takeover.
  localTimeZone();
  return {
    self: node,
    incarnation,
    definition,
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

/** A new one with every boot of the machine; absent where there is no /proc. */
function bootOf(): { readonly boot?: string } {
  try {
    return { boot: readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim() };
  } catch {
    return {};
  }
}
