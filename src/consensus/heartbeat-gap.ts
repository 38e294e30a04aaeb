import type { Millis } from "../core/units.ts";
import type { RaftCore } from "./raft-core.ts";
import { slownessOf } from "./voters.ts";

/** The longest gap, in heartbeat intervals; well below `leaderSilenceMs`. */
const QUIET_HEARTBEATS = 4;

/**
 * The time until a leader's next heartbeat. It is longer when all followers are up to date. It is also longer
 * in a large cluster, where some follower usually lags and frequent heartbeats would make more of them lag.
 */
export function heartbeatGap({ options, voters }: RaftCore, isReplicated: boolean): Millis {
  const { heartbeatMs, leaseMs } = options;
  if (leaseMs > 0) return heartbeatMs;
  const heartbeats = isReplicated ? QUIET_HEARTBEATS : slownessOf(voters);
  return Math.min(QUIET_HEARTBEATS, heartbeats) * heartbeatMs;
}
