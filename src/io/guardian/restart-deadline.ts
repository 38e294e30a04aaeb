import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { Instant } from "../../core/units.ts";
import { replaceFile } from "../storage/atomic-file.ts";

/** Peers never wait longer for a restart, so a later deadline is invalid. */
const AWAITED_MAX_MS = 60_000;

/** Empty unless the previous daemon announced its restart and the peers still wait. */
export interface AnnouncedRestart {
  readonly awaitedUntil?: Instant;
  readonly seats?: readonly string[];
}

/**
 * Tells the next daemon until when the peers will wait for a restart, and which nodes had seats. The
 * time is on the monotonic clock, which both daemons share: the run directory does not survive a reboot.
 *
 * Release 0.4 reads and writes only the deadline. The seats therefore have their own file, whose first
 * line repeats the deadline that they belong to.
 */
export class RestartDeadline {
  readonly #deadlinePath: string;
  readonly #seatsPath: string;

  constructor(runDir: string) {
    this.#deadlinePath = join(runDir, "awaited-until");
    this.#seatsPath = join(runDir, "awaited-seats");
  }

  save(until: Instant, seats: readonly string[]): void {
    try {
      replaceFile(this.#deadlinePath, `${until}\n`);
      replaceFile(this.#seatsPath, `${[until, ...seats].join("\n")}\n`);
    } catch {
      // The next daemon then behaves as after any other start.
    }
  }

  /** Reads and removes what the previous daemon saved. */
  take(now: Instant): AnnouncedRestart {
    const until = Number(takeLines(this.#deadlinePath)[0]);
    const [savedWith, ...seats] = takeLines(this.#seatsPath);
    if (!(until > now && until < now + AWAITED_MAX_MS)) return {};
    return { awaitedUntil: until, seats: Number(savedWith) === until ? seats : [] };
  }
}

function takeLines(path: string): string[] {
  try {
    const lines = readFileSync(path, "utf8").trimEnd().split("\n");
    rmSync(path, { force: true });
    return lines;
  } catch {
    return [];
  }
}
