/* `paceline.id` holds `GENERATION COPY FINGERPRINT TIMELINE`. */
import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import { runBlocking } from "../../io/process/start-process.ts";
import {
  BLANK,
  type CopyId,
  type DatabaseRecord,
  nodeOf,
} from "../../replication/database-record.ts";
import type { CopyLabel } from "../../replication/replication-steps.ts";
import { readText } from "../common/runtime-files.ts";
import { needsRecovery } from "./archive-recovery.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";

export const LABEL_FILE = "paceline.id";

/**
 * Tells a data directory from a backup of it, which contains the same label. Where the birth time is unknown,
 * Node.js and stat(1) differ, and existing labels have the value of stat(1).
 */
export function fingerprint({ files }: PostgresqlHost, directory: string): string | undefined {
  const path = `${directory}/PG_VERSION`;
  const stats = statSync(path, { bigint: true, throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  const version = `${stats.dev}.${stats.ino}.${stats.ctimeNs}`;
  const cache = `fingerprint-${version}`;
  const value = files.recall(cache) || runBlocking(["stat", "-c", "%i.%W", path]).toString().trim();
  files.remember(cache, value);
  return value;
}

/** The mark is beside the data directory, because pg_rewind removes unknown files within it. */
export function rewindMark({ data }: PostgresqlHost): string {
  return `${data}.rewinding`;
}

export function isHalfRewound(host: PostgresqlHost): boolean {
  const mark = readText(rewindMark(host))?.trim();
  return mark !== undefined && mark === fingerprint(host, host.data);
}

export function readLabel(host: PostgresqlHost, record: DatabaseRecord): CopyLabel | undefined {
  const [generation, copy = "", mark = "", timeline] =
    readText(`${host.data}/${LABEL_FILE}`)?.trim().split(" ") ?? [];
  if (generation !== record.generation || nodeOf(copy) !== host.settings.self) return undefined;
  if (mark !== fingerprint(host, host.data) || isHalfRewound(host)) return undefined;
  // A copy is recorded only after its first start, so this is a backup that was restored in place.
  const isRecorded = record.timeline !== 0 && [record.primary, ...record.members].includes(copy);
  return isRecorded && host.dataHas("backup_label")
    ? undefined
    : { copy, timeline: Number(timeline), needsRecovery: needsRecovery(host, record) };
}

/** Makes a directory a new copy. */
export function writeLabel(
  host: PostgresqlHost,
  directory: string,
  { generation, timeline }: Pick<DatabaseRecord, "generation" | "timeline">,
): CopyId {
  const copy = `${host.settings.self}/${randomBytes(4).toString("hex")}`;
  host.owner.store(
    `${directory}/${LABEL_FILE}`,
    `${generation} ${copy} ${fingerprint(host, directory)} ${timeline}`,
  );
  return copy;
}

export function voidLabel({ owner, data }: PostgresqlHost): void {
  owner.store(`${data}/${LABEL_FILE}`, BLANK);
}
