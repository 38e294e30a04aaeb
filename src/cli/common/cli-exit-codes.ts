/** Exit codes of `paceline`: a contract with scripts. They are listed in `paceline --help`. */
export const EXIT = {
  ok: 0,
  /** The command failed, or --check found a problem. */
  failed: 1,
  /** The command line is invalid. */
  usage: 2,
  /** The daemon is not running, does not answer, or denies access to this user. */
  unreachable: 3,
  /** This partition has no quorum or no DC, so nothing can be changed. */
  notQuorate: 4,
  /** The definition has errors. */
  invalidDefinition: 5,
  /** A concurrent change conflicts with this one. */
  conflict: 6,
  /** The change began but did not finish in time. */
  timedOut: 7,
  /** The change failed and was rolled back, and the resources serve again. */
  reverted: 8,
  /** Interrupted by the operator (128 + SIGINT, as in shells). */
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

const BY_CODE: Readonly<Record<string, ExitCode>> = {
  USAGE: EXIT.usage,
  NO_DAEMON: EXIT.unreachable,
  NO_RUN_DIR: EXIT.unreachable,
  PERMISSION_DENIED: EXIT.unreachable,
  NO_ANSWER: EXIT.unreachable,
  CONNECTION_LOST: EXIT.unreachable,
  BAD_ANSWER: EXIT.unreachable,
  TOO_MANY_CLIENTS: EXIT.unreachable,
  NOT_QUORATE: EXIT.notQuorate,
  NO_DC: EXIT.notQuorate,
  INVALID_DEFINITION: EXIT.invalidDefinition,
  CERTAIN_OUTAGE: EXIT.invalidDefinition,
  CONFLICT: EXIT.conflict,
  VERSION_CONFLICT: EXIT.conflict,
  TIMED_OUT: EXIT.timedOut,
  REVERTED: EXIT.reverted,
  INTERRUPTED: EXIT.interrupted,
};

/** The exit code for an error's stable code. */
export function exitCodeOf(errorCode: string): ExitCode {
  return BY_CODE[errorCode] ?? EXIT.failed;
}

/** For the end of `paceline --help`. */
export const EXIT_CODE_HELP = `Exit codes:
  0  done
  1  failed, or something is wrong (status --check)
  2  wrong usage
  3  the daemon on this node cannot be reached
  4  no quorum, or no DC: nothing can be changed now
  5  the definition has errors
  6  conflict: somebody else changed it in the meantime
  7  timed out waiting
  8  the change failed and was rolled back (--revert-on-failure)`;
