/* `paceline.id` holds `GENERATION COPY FINGERPRINT TIMELINE`. */
import { randomBytes } from "node:crypto";
import { statSync } from "node:fs";
import { runBlocking } from "../../../io/process/start-process.ts";
import {
  BLANK,
  type CopyId,
  type DatabaseRecord,
  nodeOf,
} from "../../../replication/database-record.ts";
import type { CopyLabel } from "../../../replication/replication-steps.ts";
import { readText, rmSync, syncPath, writeFileSync } from "../../common/as-owner.ts";
import { isOverwritten as isOverwrittenFile } from "../../common/overwritten-file.ts";
import type { PostgresqlHost } from "../host/postgresql-host.ts";
import { isRecovering, needsRecovery } from "../restore/archive-recovery.ts";

export const LABEL_FILE = "paceline.id";
const STANDBY_MARK = "paceline.standby";
/** It names the copy, so a new label voids it. */
const FORK_MARK = "paceline.forked";
/** `COPY TIMELINE` */
const CHECK_MARK = "paceline.checked";
/** It names the copy, and is a new file at every start. */
const START_MARK = "paceline.started";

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
  const [generation, copy = "", mark = "", timeline] = labelFields(host);
  if (generation !== record.generation || nodeOf(copy) !== host.settings.self) return undefined;
  if (mark !== fingerprint(host, host.data) || isHalfRewound(host)) return undefined;
  // A restore in place brings the label back.
  const isRestored = host.dataHas("recovery.signal") || isRecovering(host);
  if (isRestored && record.timeline !== 0) return undefined;
  const isMarkedForked = namesCopy(host, FORK_MARK, copy);
  const isOverwritten = wasOverwritten(host, copy);
  // Any other directory may have been started by hand since, and hold commits that no other copy has.
  if (isOverwritten && host.dataHas("standby.signal") && !isMarkedForked) return undefined;
  // A copy is recorded only after its first start, so this is a backup that was restored in place.
  const isRecorded = record.timeline !== 0 && [record.primary, ...record.members].includes(copy);
  const [checked, checkedTimeline] = readText(`${host.data}/${CHECK_MARK}`)?.split(" ") ?? [];
  return isRecorded && host.dataHas("backup_label")
    ? undefined
    : {
        copy,
        timeline: Number(timeline),
        checkedTimeline: checked === copy ? Number(checkedTimeline) : undefined,
        needsRecovery: needsRecovery(host, record),
        isForked: isMarkedForked || isOverwritten || checkPromotion(host, copy === record.primary),
      };
}

function labelFields({ data }: PostgresqlHost): string[] {
  return readText(`${data}/${LABEL_FILE}`)?.trim().split(" ") ?? [];
}

function namesCopy({ data }: PostgresqlHost, mark: string, copy: CopyId): boolean {
  return readText(`${data}/${mark}`)?.trim() === copy;
}

/** A backup of a stopped server has no `backup_label`, and keeps the fingerprint if it is copied over the files. */
function wasOverwritten(host: PostgresqlHost, copy: CopyId): boolean {
  return namesCopy(host, START_MARK, copy) && isOverwrittenFile(`${host.data}/${START_MARK}`);
}

/** Call before each start of the server, and before `standby.signal` is created. */
export function markStarted(host: PostgresqlHost): void {
  const [, copy] = labelFields(host);
  if (copy !== undefined) host.owner.renew(`${host.data}/${START_MARK}`, copy);
}

/**
 * Returns true if the directory was a standby, and was promoted without being the recorded primary. A former
 * primary has no standby.signal either, so a standby has a second mark that only the cluster's promotion removes.
 */
function checkPromotion(host: PostgresqlHost, isRecordedPrimary: boolean): boolean {
  const path = `${host.data}/${STANDBY_MARK}`;
  const [wasStandby, isStandby] = [host.dataHas(STANDBY_MARK), host.dataHas("standby.signal")];
  if (wasStandby === isStandby) return false;
  if (wasStandby && !isRecordedPrimary) return true;
  try {
    host.owner.act(() => (isStandby ? writeFileSync(path, "") : rmSync(path)));
    syncPath(host.data);
  } catch {
    // The next call tries again.
  }
  return false;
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

export function markForked({ owner, data }: PostgresqlHost, copy: CopyId): void {
  owner.store(`${data}/${FORK_MARK}`, copy);
}

export function markChecked({ owner, data }: PostgresqlHost, copy: CopyId, timeline: number): void {
  owner.store(`${data}/${CHECK_MARK}`, `${copy} ${timeline}`);
}

export function voidLabel({ owner, data }: PostgresqlHost): void {
  owner.store(`${data}/${LABEL_FILE}`, BLANK);
}
