/* The steps that use the data directory. They act as the server's user. */
import {
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  readSync,
  statSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { BLANK } from "../../replication/database-record.ts";
import type { RedisFileSteps } from "../../replication/redis/redis-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { openSync, readdirSync, renameSync, rmSync, syncPath } from "../common/as-owner.ts";
import { succeeds } from "../common/driver-attempts.ts";
import type { RedisObserver } from "./redis-observer.ts";

/** Overwriting one sector is atomic, and works on a full disk. */
const NOTE_BYTES = 512;
const MANIFEST_BYTES = 4_096;
const SNAPSHOT_FIELDS_BYTES = 1_024;
/** The header of a snapshot can hold scripts and functions. */
const SNAPSHOT_HEAD_BYTES = 16 * 2 ** 20;
/** The history is one that no server has, so the operator must choose. */
const UNREADABLE_DIVERGENCE = "redirected 000000000000 - -";

export function fileSteps(server: RedisObserver): Driven<RedisFileSteps> {
  const { host } = server;
  const { owner, settings } = host;
  const directory = (): string => server.facts.setting("dir");
  const notePath = (resource: string): string => join(directory(), `paceline-${resource}.position`);
  const snapshotPath = (): string => join(directory(), server.facts.setting("dbfilename"));
  const appendName = (): string => server.facts.setting("appendfilename") || "appendonly.aof";
  const appendFolder = (): string => join(directory(), server.facts.setting("appenddirname"));
  const divergencePath = (): string => join(directory(), "paceline.diverged");
  const sightingPath = (): string => join(directory(), "paceline.seen");
  /** Returns undefined on any failure. */
  const attempt = <Result>(work: () => Result): Result | undefined => {
    try {
      return owner.act(work);
    } catch {
      return undefined;
    }
  };
  const headOf = (path: string, bytes: number): string =>
    attempt(() => readHead(path, bytes)) ?? "";
  return {
    readNotes() {
      const authors = noteAuthors(attempt(() => readdirSync(directory())) ?? []);
      return new Map(
        authors.map((each) => [each, headOf(notePath(each), NOTE_BYTES).split("\n")[0]!]),
      );
    },
    adoptNote: (resource) =>
      attempt(() => renameSync(notePath(resource), notePath(settings.resource))),
    writeNote: (text) =>
      succeeds(() => owner.act(() => writeSector(notePath(settings.resource), text))),
    checksumOf: async (kind) => (await host.runAgent("checksum", directory(), kind)).stdout.trim(),
    hasUsedAppendFile() {
      const [name, folder] = [appendName(), appendFolder()];
      const hasContent = (file: string): boolean =>
        Boolean(attempt(() => statSync(join(folder, file)).size));
      // Redis 6.2 has one file. Later releases number the files of each rewrite, and begin with an empty base.
      if (!server.facts.setting("appenddirname")) return hasContent(name);
      const manifest = headOf(join(folder, `${name}.manifest`), MANIFEST_BYTES);
      return / seq (?!1 )/.test(manifest) || hasContent(`${name}.1.incr.aof`);
    },
    readDivergence() {
      const path = divergencePath();
      if (!existsSync(path)) return "";
      // A mark that cannot be read must still keep the copy from being overwritten.
      return attempt(() => readHead(path, NOTE_BYTES))?.trim() ?? UNREADABLE_DIVERGENCE;
    },
    writeDivergence: (text) =>
      succeeds(() =>
        owner.act(() => {
          if (text === "") rmSync(divergencePath());
          else writeSector(divergencePath(), text);
          syncPath(directory());
        }),
      ),
    findSnapshot() {
      const path = snapshotPath();
      return existsSync(path) && attempt(() => hasKeys(path)) !== false ? path : undefined;
    },
    readSighting: () => headOf(sightingPath(), NOTE_BYTES).trim(),
    writeSighting: (text) => succeeds(() => owner.act(() => writeSector(sightingPath(), text))),
    appendFileChangedAt: () =>
      attempt(() => {
        const parts = readdirSync(appendFolder())
          .filter((name) => name.startsWith(appendName()) && !name.endsWith(".manifest"))
          .map((name) => statSync(join(appendFolder(), name)));
        return Math.max(0, ...parts.map(({ size, mtimeMs }) => (size > 0 ? mtimeMs : 0)));
      }),
    historySavedUnseen: () =>
      attempt(() => {
        const seenAt = Math.max(changedAt(notePath(settings.resource)), changedAt(sightingPath()));
        if (changedAt(snapshotPath()) <= seenAt) return undefined;
        // The value follows its length, 40. The offset 0 belongs to the snapshot that begins a backlog.
        const fields = /\xfa.repl-id\(([0-9a-f]{12})[0-9a-f]{28}\xfa.repl-offset(?!\xc0\0)/s;
        return fields.exec(readHead(snapshotPath(), SNAPSHOT_FIELDS_BYTES))?.[1] ?? BLANK;
      }),
  };
}

export function noteAuthors(fileNames: readonly string[]): string[] {
  return fileNames.flatMap((name) => /^paceline-(.+)\.position$/.exec(name)?.[1] ?? []);
}

/** In a snapshot, the opcodes SELECTDB and RESIZEDB precede the first key. */
export function hasKeys(snapshot: string): boolean {
  return /\xfe.\xfb/s.test(readHead(snapshot, SNAPSHOT_HEAD_BYTES));
}

/** Zero if the file is missing. */
function changedAt(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
}

function readHead(path: string, bytes: number): string {
  const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const buffer = Buffer.allocUnsafe(bytes);
    return buffer.toString("latin1", 0, readSync(file, buffer));
  } finally {
    closeSync(file);
  }
}

function writeSector(path: string, text: string): void {
  const file = openSync(path, constants.O_WRONLY | constants.O_CREAT | constants.O_NONBLOCK);
  try {
    writeSync(file, `${text.padEnd(NOTE_BYTES - 1)}\n`, 0);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
