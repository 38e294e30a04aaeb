import { closeSync, fstatSync, openSync, renameSync, writeSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import type { WallTime } from "../../core/units.ts";
import { journalExcerpt } from "./journal-excerpt.ts";
import { logBetween, timeOfLine } from "./log-lines.ts";

/** The file is rotated at this size, and one previous file is kept. */
const FILE_BYTES_MAX = 512 * 1024;

/** Limits a node's answer, since a journal excerpt may be longer than the files. */
const ANSWER_BYTES_MAX = 2 * FILE_BYTES_MAX;

/**
 * Keeps a copy of the latest log lines in the run directory, where it survives a daemon crash.
 * After a reboot, only the journal has earlier lines.
 */
export class RecentLog {
  readonly #path: string;
  #file: number | undefined;
  #size = 0;

  constructor(runDir: string) {
    this.#path = pathIn(runDir);
  }

  write(text: string): void {
    try {
      if (this.#size > FILE_BYTES_MAX) this.#turn();
      this.#file ??= this.#open();
      this.#size += writeSync(this.#file, text);
    } catch {
      // The main log still has the line.
    }
  }

  #open(): number {
    const file = openSync(this.#path, "a", 0o600);
    this.#size = fstatSync(file).size;
    return file;
  }

  #turn(): void {
    if (this.#file !== undefined) closeSync(this.#file);
    this.#file = undefined;
    this.#size = 0;
    renameSync(this.#path, `${this.#path}.1`);
  }
}

/** Reads this host's log between two times. Messages older than the copy come from the journal. */
export async function readLog(runDir: string, from: WallTime, to: WallTime): Promise<string> {
  const path = pathIn(runDir);
  const files = [`${path}.1`, path].map((each) => readFile(each, "utf8").catch(() => ""));
  const recent = (await Promise.all(files)).join("");
  const begins = timeOfLine(recent) ?? to;
  const earlier = begins > from ? await journalExcerpt(from, Math.min(begins, to)) : "";
  return lastLines(`${earlier}${logBetween(recent, from, to)}`);
}

function pathIn(runDir: string): string {
  return join(runDir, "recent.log");
}

function lastLines(text: string): string {
  if (text.length <= ANSWER_BYTES_MAX) return text;
  const kept = text.slice(text.indexOf("\n", text.length - ANSWER_BYTES_MAX) + 1);
  return `${text.length - kept.length} earlier characters are left out\n${kept}`;
}
