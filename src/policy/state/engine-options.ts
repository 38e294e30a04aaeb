import type { Score } from "../../model/definition/score.ts";

export type NoQuorumPolicy = "stop" | "freeze" | "ignore" | "demote" | "suicide";

/** Pacemaker Explained, "Placement Strategy". */
export type PlacementStrategy = "default" | "utilization" | "balanced" | "minimal";

/** Cluster options, parsed, with Pacemaker's defaults filled in. */
export interface ClusterOptions {
  symmetric: boolean;
  noQuorumPolicy: NoQuorumPolicy;
  fencingEnabled: boolean;
  fencingAction: "reboot" | "off";
  fencingTimeoutMs: number;
  concurrentFencing: boolean;
  /** Without quorum a remote node that is believed to be up may be fenced. */
  fenceRemoteWithoutQuorum: boolean;
  /** The option `have-watchdog`. A watchdog counts as a fence device. */
  haveWatchdog: boolean;
  startupFencing: boolean;
  stopAllResources: boolean;
  stopOrphanResources: boolean;
  stopOrphanActions: boolean;
  removeAfterStop: boolean;
  maintenanceMode: boolean;
  startFailureIsFatal: boolean;
  enableStartupProbes: boolean;
  shutdownLock: boolean;
  shutdownLockLimitMs: number;
  priorityFencingDelayMs: number;
  nodePendingTimeoutMs: number;
  placementStrategy: PlacementStrategy;
  nodeHealthStrategy: "none" | "migrate-on-red" | "only-green" | "progressive" | "custom";
  nodeHealthBase: Score;
  nodeHealthGreen: Score;
  nodeHealthYellow: Score;
  nodeHealthRed: Score;
  defaultActionTimeoutMs: number;
  /** All merged cluster options by name, including those without a field above. */
  all: ReadonlyMap<string, string>;
}
