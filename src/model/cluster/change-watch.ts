import type { Millis } from "../../core/units.ts";

/** The state of `--revert-on-failure`. It is stored with the version, so that any DC can continue. */
export interface ChangeWatch {
  readonly state: WatchState;
  /** The affected resources that were serving before the change, or were about to. */
  readonly resources: readonly WatchedResource[];
  /** The affected balanced services that were working before the change. */
  readonly services: readonly string[];
  /** They must work for this long before the change is kept. */
  readonly observeMs: Millis;
  /** Why the change failed. */
  readonly reason?: string;
}

/** `superseded`: another change came first. `not-reverted`: the rollback was refused. */
export type WatchState =
  "watching" | "reverting" | "kept" | "reverted" | "superseded" | "not-reverted";

export interface WatchedResource {
  readonly id: string;
  /** The removed resource that this one replaces. */
  readonly formerId?: string;
  readonly instances: number;
  readonly wasPromoted: boolean;
}

/** The DC gives up on a cluster that has not settled after this time. */
export const WATCH_LIMIT_MS: Millis = 600_000;

export function isWatchOpen(watch: ChangeWatch | undefined): boolean {
  return watch?.state === "watching" || watch?.state === "reverting";
}

const WORDS: Readonly<Record<WatchState, string>> = {
  watching: "is being watched",
  reverting: "is being rolled back",
  kept: "was watched and kept",
  reverted: "was rolled back",
  superseded: "was replaced while it was being watched",
  "not-reverted": "failed and could not be rolled back",
};

/** Completes a sentence whose subject is the version. */
export function watchWords({ state, reason }: Pick<ChangeWatch, "state" | "reason">): string {
  return reason === undefined ? WORDS[state] : `${WORDS[state]}: ${reason}`;
}
