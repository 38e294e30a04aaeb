import { closeSync, fstatSync, openSync, readFileSync, statSync } from "node:fs";
import { appendFile, rename, rm, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { isFields } from "../../core/json-fields.ts";
import type { WallTime } from "../../core/units.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { isEntry } from "../../model/reports/timeline-reader.ts";
import { retain, TIMELINE_KEPT } from "../../model/reports/timeline-retention.ts";

/** Raised when an older release could not read the lines any more. */
const FORMAT = 1;

/** The file is rotated at this size. The previous file is no larger. */
const BYTES_MAX = 2 * 1024 * 1024;

/** The number of writes that may wait for a hung disk. Further ones are dropped. */
const WAITING_MAX = 1_000;

/** Determines how precisely the time of a crash is known. */
const ALIVE_EVERY_MS = 10_000;

/** The timeline that previous daemons stored. */
export interface KeptTimeline {
  readonly entries: readonly TimelineEntry[];
  /** The last time at which the previous daemon was known to be alive, if any. */
  readonly aliveUntil?: WallTime;
  /** The previous daemon exited cleanly. */
  readonly hasEnded: boolean;
}

/**
 * Stores the timeline in `timeline` and `timeline.prev` in the state directory: a line with the
 * format, then one JSON line per entry, daemon start and clean exit. Damaged lines are skipped. The
 * modification time shows when the daemon was last alive.
 *
 * Nothing waits for these writes or depends on them; a write error only loses entries.
 */
export class TimelineFile {
  readonly #path: string;
  readonly #warn: (message: string) => void;
  readonly #timer: NodeJS.Timeout;
  #written: Promise<void> = Promise.resolve();
  #waiting = 0;
  /** A later release wrote the file, so it must not be changed. */
  #isLater = false;
  /** The last line may lack its newline. */
  #isTorn = true;
  #isFailing = false;

  constructor(stateDir: string, warn: (message: string) => void) {
    this.#path = join(stateDir, "timeline");
    this.#warn = warn;
    this.#timer = setInterval(() => this.#touch(), ALIVE_EVERY_MS).unref();
  }

  /** Call once, before `keep`. */
  load(now: WallTime): KeptTimeline {
    const last = this.#read(this.#path);
    const lines = [...this.#read(`${this.#path}.prev`).lines, ...last.lines];
    if (this.#isLater) {
      this.#warn(
        `a later release wrote ${this.#path}, so this daemon neither reads nor changes it`,
      );
      return { entries: [], hasEnded: true };
    }
    this.#append([{ started: now }]);
    const end = last.lines.at(-1);
    return {
      entries: lines.filter(isEntry),
      hasEnded: isFields(end) && end["ended"] !== undefined,
      ...(last.at === undefined ? {} : { aliveUntil: last.at }),
    };
  }

  keep(entries: readonly TimelineEntry[]): void {
    this.#append(entries);
  }

  /** Pass `endedAt` for a clean exit. */
  async close(endedAt?: WallTime): Promise<void> {
    clearInterval(this.#timer);
    if (endedAt !== undefined) this.#append([{ ended: endedAt }]);
    await this.#written;
  }

  #read(path: string): { readonly lines: readonly unknown[]; readonly at?: WallTime } {
    try {
      const file = openSync(path, "r");
      try {
        const lines = readFileSync(file, "utf8").split("\n").flatMap(parsed);
        this.#isLater ||= lines.some((line) => isFields(line) && Number(line["format"]) > FORMAT);
        return { lines, at: Math.round(fstatSync(file).mtimeMs) };
      } finally {
        closeSync(file);
      }
    } catch {
      return { lines: [] };
    }
  }

  #touch(): void {
    const now = new Date();
    if (!this.#isLater) utimes(this.#path, now, now).catch(() => undefined);
  }

  #append(lines: readonly unknown[]): void {
    if (this.#isLater || this.#waiting >= WAITING_MAX) return;
    this.#waiting += 1;
    const text = asLines(lines);
    this.#written = this.#written.then(() => this.#write(text));
  }

  async #write(text: string): Promise<void> {
    this.#waiting -= 1;
    try {
      if (this.#size() + text.length > BYTES_MAX) await this.#rotate();
      const begin = this.#size() === 0 ? `${JSON.stringify({ format: FORMAT })}\n` : "";
      const end = begin === "" && this.#isTorn ? "\n" : "";
      this.#isTorn = true;
      await appendFile(this.#path, `${end}${begin}${text}`, { mode: 0o600 });
      this.#isTorn = false;
      this.#isFailing = false;
    } catch (error) {
      const reason = errorText(error);
      if (!this.#isFailing) this.#warn(`cannot write the timeline to disk: ${reason}`);
      this.#isFailing = true;
    }
  }

  /** Moves the entries that are worth keeping from both files into the previous one. */
  async #rotate(): Promise<void> {
    const previous = `${this.#path}.prev`;
    const entries = [previous, this.#path]
      .flatMap((path) => this.#read(path).lines)
      .filter(isEntry);
    let text = "";
    for (let limit = TIMELINE_KEPT; limit >= 1; limit = Math.floor(0.8 * limit)) {
      text = asLines([{ format: FORMAT }, ...retain(entries, limit).values()]);
      if (text.length <= BYTES_MAX) break;
    }
    await writeFile(`${previous}.new`, text, { mode: 0o600, flush: true });
    await rename(`${previous}.new`, previous);
    await rm(this.#path, { force: true });
  }

  #size(): number {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }
}

/** Skips empty and damaged lines. */
function parsed(line: string): unknown[] {
  try {
    return line === "" ? [] : [JSON.parse(line)];
  } catch {
    return [];
  }
}

function asLines(values: readonly unknown[]): string {
  return values.map((value) => `${JSON.stringify(value)}\n`).join("");
}
