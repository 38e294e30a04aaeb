/*
 * Notices a backup that was copied over a data directory, which keeps the inodes of its files. The driver creates one
 * file anew at every start of the server, and never writes to it again. In the backup, that file has another time.
 */
import { statSync } from "node:fs";
import { runBlocking } from "../../io/process/start-process.ts";

/** The longest time between the creation of the file and the write to it. */
const WRITE_SECONDS = 10;

const cache = new Map<string, { readonly version: string; readonly value: string }>();

/** Runs stat(1) with a format. Unlike Node.js, it shows when the birth time is unknown, as 0. */
export function describeFile(path: string, format: string, change = ""): string {
  const { dev, ino, birthtimeNs } = statSync(path, { bigint: true });
  const version = `${dev}.${ino}.${birthtimeNs}.${change}`;
  if (cache.get(format)?.version !== version)
    cache.set(format, {
      version,
      value: runBlocking(["stat", "-Lc", format, path]).toString().trim(),
    });
  return cache.get(format)!.value;
}

/** Whether the file's contents are older or newer than the file itself. False without birth times. */
export function isOverwritten(path: string): boolean {
  const times = describeFile(path, "%W %Y", `${statSync(path).mtimeMs}`);
  const [born = 0, written = 0] = times.split(" ").map(Number);
  return born > 0 && (written < born || written > born + WRITE_SECONDS);
}
