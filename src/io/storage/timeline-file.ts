import { closeSync, fstatSync, openSync, readFileSync, statSync } from "node:fs";
import { appendFile, rename, utimes } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { isFields } from "../../core/json-fields.ts";
import type { WallTime } from "../../core/units.ts";
import type { TimelineEntry } from "../../model/reports/control.ts";
import { isEntry } from "../../model/reports/timeline-reader.ts";

/** Raised when an older release could not read the lines any more. */
const FORMAT = 1;

/** A full file becomes the one before, so the disk has twice this at most: some ten thousand entries. */
const BYTES_MAX = 2 * 1024 * 1024;

/** What may wait for a disk that hangs; what comes after is lost. */
const WAITING_MAX = 1_000;

/** How exactly is known when a machine went down. */
const ALIVE_EVERY_MS = 10_000;

/** What the daemons before this one have left. */
export interface KeptTimeline {
  readonly entries: readonly TimelineEntry[];
  /** The last of them was alive until then; absent: there was none, or it kept nothing. */
  readonly aliveUntil?: WallTime;
  /** It ended in good order. */
  readonly hasEnded: boolean;
}

/**
 * The timeline in the state directory: `timeline`, and `timeline.prev` from before. A line of JSON for each
 * entry, after one with the format. Each daemon says when it starts, and when it ends in good order. A line
 * that is cut short or damaged is left out. The time of the file tells when the daemon was alive.
 *
 * Nothing waits for it, and nothing depends on it: a disk that takes nothing costs entries.
 */
export class TimelineFile {
  readonly #path: string;
  readonly #warn: (message: string) => void;
  readonly #timer: NodeJS.Timeout;
  #written: Promise<void> = Promise.resolve();
  #waiting = 0;
  /** A later release wrote it: it stays as it is. */
  #isLater = false;
  /** The last line may have no end. */
  #isTorn = true;
  #isFailing = false;

  constructor(stateDir: string, warn: (message: string) => void) {
    this.#path = join(stateDir, "timeline");
    this.#warn = warn;
    this.#timer = setInterval(() => this.#touch(), ALIVE_EVERY_MS).unref();
  }

  /** To be called once, before anything is kept. */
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

  /** `endedAt`: the daemon ends in good order. */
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
    const text = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
    this.#written = this.#written.then(() => this.#write(text));
  }

  async #write(text: string): Promise<void> {
    this.#waiting -= 1;
    try {
      if (this.#size() + text.length > BYTES_MAX) await rename(this.#path, `${this.#path}.prev`);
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

  #size(): number {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? 0;
  }
}

/** Nothing for an empty line, or one that is damaged. */
function parsed(line: string): unknown[] {
  try {
    return line === "" ? [] : [JSON.parse(line)];
  } catch {
    return [];
  }
}
