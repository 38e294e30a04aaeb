import type { Millis } from "../../core/units.ts";
import type { Definition } from "../../model/definition.ts";
import { FEW_PEERS } from "../../model/peer.ts";
import { watchdogWait } from "../fencing/fencer-settings.ts";

/** Lost sentries are replaced within a fraction of an interval, which must be longer than timers are late. */
const INTERVAL_FLOOR_MS: Millis = 50;

/** A node that relies on sentries misses several nodes at once up to so many intervals later than they do. */
export const SENTRY_DELAY_INTERVALS = 1;

/** Whether a few nodes watch for all. Not with watchdogs: their proof rests on what each node hears itself. */
export function hasSentries(definition: Definition): boolean {
  const { nodes, messaging } = definition;
  return (
    nodes.length - 1 > FEW_PEERS &&
    messaging.advertIntervalMs >= INTERVAL_FLOOR_MS &&
    watchdogWait(definition) === 0
  );
}
