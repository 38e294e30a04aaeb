import { errorText } from "../../core/error-text.ts";
import type { Diagnostic } from "../../model/definition/diagnostic.ts";

export type StateProblemCode =
  | "STATE_LOCKED"
  | "STATE_NO_SPACE"
  | "STATE_READ_ONLY"
  | "STATE_PERMISSION"
  | "STATE_DAMAGED"
  | "STATE_NEWER"
  | "STATE_TORN"
  | "STATE_IO";

export function stateProblem(
  code: StateProblemCode,
  severity: "error" | "warning",
  message: string,
  hint: string,
): Diagnostic {
  return { code, severity, message, hint };
}

const BY_ERRNO: Readonly<Record<string, readonly [StateProblemCode, string, string]>> = {
  ENOSPC: ["STATE_NO_SPACE", "the file system is full", "free some space; writing then continues"],
  EDQUOT: ["STATE_NO_SPACE", "the quota is used up", "raise it; writing then continues"],
  EROFS: [
    "STATE_READ_ONLY",
    "the file system is read-only",
    "see why (dmesg), repair and remount it",
  ],
  EACCES: ["STATE_PERMISSION", "permission denied", "the daemon's user must own it, mode 0700"],
  EPERM: ["STATE_READ_ONLY", "not permitted", "check whether it is immutable (lsattr -a)"],
  ENOENT: ["STATE_IO", "it does not exist", "create it, owned by the daemon's user, mode 0700"],
  ENOTDIR: ["STATE_IO", "it is not a directory", "give a directory with --state-dir"],
};

/** The disk is full or read-only, which the daemon tolerates for a while. */
export function isDiskUnwritable({ code }: Diagnostic): boolean {
  return code === "STATE_NO_SPACE" || code === "STATE_READ_ONLY";
}

/** A failed system call as a diagnostic. */
export function fromSystemError(what: string, error: unknown): Diagnostic {
  const errno = error instanceof Error && "code" in error ? String(error.code) : "";
  const known = BY_ERRNO[errno];
  const reason = errorText(error);
  if (known === undefined) {
    return stateProblem(
      "STATE_IO",
      "error",
      `cannot ${what}: ${reason}`,
      "check the health of the disk",
    );
  }
  const [code, text, hint] = known;
  return stateProblem(code, "error", `cannot ${what}: ${text} (${errno})`, hint);
}
