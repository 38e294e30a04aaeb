import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Instant } from "../../core/units.ts";
import { replaceFile } from "../storage/atomic-file.ts";

/** No restart is awaited longer than this: what the file says of later was written by nobody. */
const AWAITED_MAX_MS = 60_000;

/**
 * What a daemon that is restarted leaves for the next one: how long the others wait for it at least. By
 * the monotonic clock, which continues between the two; the run directory does not outlive a boot.
 */
export class ReturnPromise {
  readonly #path: string;

  constructor(runDir: string) {
    this.#path = join(runDir, "awaited-until");
  }

  make(until: Instant): void {
    try {
      replaceFile(this.#path, `${until}\n`);
    } catch {
      // The next daemon listens as after any other start.
    }
  }

  /** Of the daemon before this one; it holds once. */
  taken(now: Instant): { readonly awaitedUntil?: Instant } {
    try {
      const until = Number(readFileSync(this.#path, "utf8"));
      rmSync(this.#path, { force: true });
      return until > now && until < now + AWAITED_MAX_MS ? { awaitedUntil: until } : {};
    } catch {
      return {};
    }
  }
}
