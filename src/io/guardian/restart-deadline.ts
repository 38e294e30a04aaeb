import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Instant } from "../../core/units.ts";
import { replaceFile } from "../storage/atomic-file.ts";

/** Peers never wait longer for a restart, so a later deadline is invalid. */
const AWAITED_MAX_MS = 60_000;

/**
 * Tells the next daemon until when the peers will wait for a restart. The time is on the monotonic
 * clock, which both daemons share: the run directory does not survive a reboot.
 */
export class RestartDeadline {
  readonly #path: string;

  constructor(runDir: string) {
    this.#path = join(runDir, "awaited-until");
  }

  save(until: Instant): void {
    try {
      replaceFile(this.#path, `${until}\n`);
    } catch {
      // The next daemon then behaves as after any other start.
    }
  }

  /** Reads and removes the deadline that the previous daemon saved. */
  take(now: Instant): { readonly awaitedUntil?: Instant } {
    try {
      const until = Number(readFileSync(this.#path, "utf8"));
      rmSync(this.#path, { force: true });
      return until > now && until < now + AWAITED_MAX_MS ? { awaitedUntil: until } : {};
    } catch {
      return {};
    }
  }
}
