import { type Note, note } from "../../core/note.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import { WATCHDOG } from "../settings/fencer-settings.ts";

/** The log entry for a node that counted as off but is still heard in the same incarnation. */
export function survivalNote({ target, device, outcome }: FencingRecord): Note {
  if (device === WATCHDOG) {
    const message = `${target} did not restart: its watchdog spared it, because everything there had stopped in time`;
    return note("info", "watchdog-spared", message, { node: target });
  }
  const byHand = outcome === "confirmed-by-operator";
  const message = byHand
    ? `${target} was confirmed to be off, but it has been running all the time`
    : `${target} was fenced, as its device reports, but it did not restart`;
  const hint = byHand
    ? "before `paceline fence confirm`, make sure that the machine has no power"
    : `the device is wrong, or belongs to another machine: paceline fence test ${target}`;
  return note("error", "fencing-lie", message, { node: target, hint });
}
