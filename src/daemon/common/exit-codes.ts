/** Exit codes of pacelined. systemd restarts it after all but `stayDown`. */
export const DAEMON_EXIT = {
  ok: 0,
  /** A failure that a restart may resolve. */
  failed: 1,
  /** Wrong arguments or an invalid definition, which an operator must correct. */
  stayDown: 100,
} as const;
