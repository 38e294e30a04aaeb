import { CodedError } from "../../core/coded-error.ts";
import { errorText } from "../../core/error-text.ts";
import { type ExitCode, exitCodeOf } from "./cli-exit-codes.ts";

/** Ends a command, with the exit code that belongs to its code. */
export class CliError extends CodedError {
  override readonly name = "CliError";
}

/** A usage error that the command-line parser cannot detect. */
export function usageError(message: string, hint?: string): CliError {
  return new CliError("USAGE", message, hint);
}

/** An error of any origin, prepared for display. */
export interface ShownError {
  readonly code: string;
  readonly message: string;
  readonly hint?: string;
  readonly details?: unknown;
  /** After `--wait`: the actions that the plan did not show. */
  readonly unplanned?: unknown;
  readonly exit: ExitCode;
}

/** Converts a CliError, a ControlError or a system error for display. */
export function shownError(error: unknown): ShownError {
  const fields = (typeof error === "object" && error !== null ? error : {}) as {
    readonly code?: unknown;
    readonly hint?: unknown;
    readonly details?: unknown;
    readonly unplanned?: unknown;
    readonly path?: unknown;
  };
  const message = errorText(error);
  const code = typeof fields.code === "string" ? fields.code : "INTERNAL";
  return {
    code,
    message:
      SYSTEM_MESSAGES[code] === undefined
        ? message
        : `${SYSTEM_MESSAGES[code]}: ${typeof fields.path === "string" ? fields.path : message}`,
    ...(typeof fields.hint === "string" ? { hint: fields.hint } : {}),
    ...(fields.details === undefined ? {} : { details: fields.details }),
    ...(fields.unplanned === undefined ? {} : { unplanned: fields.unplanned }),
    exit: exitCodeOf(code),
  };
}

const SYSTEM_MESSAGES: Readonly<Record<string, string>> = {
  ENOENT: "no such file",
  EACCES: "not allowed",
  EISDIR: "that is a directory",
  EROFS: "the file system is read-only",
  ENOSPC: "the disk is full",
};
