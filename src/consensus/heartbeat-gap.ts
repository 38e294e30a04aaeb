import type { Millis } from "../core/units.ts";
import type { RaftCore } from "./raft-core.ts";
import { slownessOf } from "./voters.ts";

/** A leader is silent for so many heartbeats at most; well below `leaderSilenceMs`. */
const QUIET_HEARTBEATS = 4;

/**
 * The time until a leader's next heartbeat. Between followers that have everything it only says who leads, and may
 * take its time. It does among many voters too: one usually lags, and asking all again would make more of them lag.
 */
export function heartbeatGap({ options, voters }: RaftCore, isReplicated: boolean): Millis {
  const { heartbeatMs, leaseMs } = options;
  if (leaseMs > 0) return heartbeatMs;
  const heartbeats = isReplicated ? QUIET_HEARTBEATS : slownessOf(voters);
  return Math.min(QUIET_HEARTBEATS, heartbeats) * heartbeatMs;
}
