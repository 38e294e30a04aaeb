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

export interface OverrideOptions extends WaitOptions {
  readonly reason?: string;
  /** Milliseconds from now. */
  readonly expires?: Millis;
}

/** Who sets something by hand may say why and for how long. */
export const OVERRIDE: readonly OptionSpec[] = [
  ["--reason <text>", "why: shown by status until it is undone"],
  ["--expires <span>", "undo it automatically after 30min, 2h, 1d …", readSpan],
  WAIT,
];

export interface YesOptions {
  readonly yes?: boolean;
}

export const YES: OptionSpec = ["-y, --yes", "do not ask"];

/** Commander calls this only for a value; a bare `--wait` comes as `true`. */
export function readSpan(value: string): Millis {
  const span = parseDuration(value);
  if (span === undefined || span <= 0 || span > 10 * 365 * 86_400_000) {
    throw new InvalidArgumentError("A span looks like 30s, 10min, 2h or 1d.");
  }
  return span;
}

/**
 * Commander takes any word behind `--wait` for its value: in `resource stop --wait web` the name. A word that
 * is no span is given back, by saying the default.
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

/** The time to wait, or undefined if nobody wants to wait. */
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
