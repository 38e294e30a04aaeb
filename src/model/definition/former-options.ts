/** Cluster options that Pacemaker has renamed, by their former names. Both are read. */
export const FORMER_OPTIONS: Readonly<Record<string, string>> = {
  "stonith-enabled": "fencing-enabled",
  "stonith-action": "fencing-action",
  "stonith-timeout": "fencing-timeout",
  "stonith-max-attempts": "fencing-max-attempts",
  "stonith-watchdog-timeout": "fencing-watchdog-timeout",
  "fence-reaction": "fencing-reaction",
};

/** All former names that the loader accepts under `properties`. */
export const FORMER_PROPERTIES = {
  ...FORMER_OPTIONS,
  "crmd-integration-timeout": "join-integration-timeout",
  "crmd-finalization-timeout": "join-finalization-timeout",
  "crmd-transition-delay": "transition-delay",
};
