import { InvalidArgumentError } from "commander";
import type { Millis } from "../../core/units.ts";
import { parseDuration } from "../../core/written-duration.ts";
import type { OptionSpec } from "./command-maker.ts";

/** Options that many commands share, each with one meaning everywhere. */

const WAIT_DEFAULT_MS = 60_000;

export interface WaitOptions {
  /** Milliseconds. */
  readonly wait?: Millis;
}

export const WAIT: OptionSpec = [
  "--wait [timeout]",
  "wait until the cluster has settled, and fail if something went wrong (default: 60s)",
  readSpan,
];

export const REVERT: OptionSpec = [
  "--revert-on-failure",
  "wait, and have the DC roll back if an affected resource was serving and does not return",
];

export interface DryRunOptions {
  readonly dryRun?: boolean;
}

export const DRY_RUN: OptionSpec = ["--dry-run", "show what would happen, and change nothing"];

export interface PlanOptions extends DryRunOptions {
  readonly force?: boolean;
}

/** The options of every command that can stop a service as a side effect. */
export const PLAN: readonly OptionSpec[] = [
  DRY_RUN,
  ["--force", "continue even if a service would stop, without asking"],
];

export interface OverrideOptions extends WaitOptions, PlanOptions {
  readonly reason?: string;
  /** Milliseconds from now. */
  readonly expires?: Millis;
}

export const TEMPORARY: readonly OptionSpec[] = [
  ["--reason <text>", "the reason, which status shows until the change is undone"],
  ["--expires <span>", "undo it automatically after 30min, 2h, 1d …", readSpan],
];

/** The options of every command that sets an override. */
export const OVERRIDE: readonly OptionSpec[] = [...TEMPORARY, WAIT, ...PLAN];

/** The options of every command that removes an override. */
export const REMOVAL: readonly OptionSpec[] = [WAIT, ...PLAN];

export interface YesOptions {
  readonly yes?: boolean;
}

export const YES: OptionSpec = ["-y, --yes", "do not ask for confirmation"];

/** Commander calls this only for a value; a bare `--wait` comes as `true`. */
export function readSpan(value: string): Millis {
  const span = parseDuration(value);
  if (span === undefined || span <= 0 || span > 10 * 365 * 86_400_000) {
    throw new InvalidArgumentError("A duration looks like 30s, 10min, 2h or 1d.");
  }
  return span;
}

/**
 * Commander treats any word after `--wait` as its value, even `web` in `resource stop --wait web`.
 * If the next word is not a duration, this makes the default explicit, so that the word remains an
 * argument.
 */
export function withWholeWaits(args: readonly string[]): string[] {
  const end = args.indexOf("--");
  return args.map((arg, index) => {
    const next = args[index + 1];
    const isPlain = arg === "--wait" && (end < 0 || index < end);
    const takesName = next !== undefined && !next.startsWith("-") && !/^\d/.test(next);
    return isPlain && takesName ? `--wait=${WAIT_DEFAULT_MS / 1000}s` : arg;
  });
}

/** The timeout of `--wait`; undefined if the option was not given. */
export function waitMs(options: { readonly wait?: Millis | true }): Millis | undefined {
  return options.wait === true ? WAIT_DEFAULT_MS : options.wait;
}

export function readCount(value: string): number {
  if (!/^[1-9]\d{0,8}$/.test(value)) {
    throw new InvalidArgumentError("Expected a whole number, 1 or more.");
  }
  return Number(value);
}

/** For options that may be given several times. */
export function collect(value: string, previous: unknown): string[] {
  return [...((previous as string[] | undefined) ?? []), value];
}
