/* `paceline.id` identifies a data directory as one copy of one generation (rule 6), and holds what is known about it. */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { type CopyId, type DatabaseRecord, nodeOf } from "../../../replication/database-record.ts";
import { readText, rmSync } from "../../common/as-owner.ts";
import { describeFile, isOverwritten } from "../../common/overwritten-file.ts";
import type { MysqlHost } from "./mysql-host.ts";

export const LABEL_FILE = "paceline.id";
/** The engines' backup tools leave one of these in a backup, which has no label. */
const BACKUP_FILES = ["mariadb_backup_checkpoints", "xtrabackup_checkpoints"];

export interface StoredLabel {
  readonly format: 1;
  readonly generation: string;
  readonly copy: CopyId;
  readonly fingerprint: string;
  readonly timeline: number;
  readonly checkedTimeline?: number;
  /** The highest timeline that its GTIDs have shown. A lower one means that its binary log was reset. */
  readonly reachedTimeline?: number;
  readonly isForked?: boolean;
  /** The server ID of its last start. */
  readonly serverId?: number;
  /** It has not been started since its promotion. */
  readonly wasPrimary?: boolean;
  /** Its start is discarding the tail of its log. If that is interrupted, its rows and its GTIDs may disagree. */
  readonly isTruncating?: boolean;
  /** It was chosen as a restored backup when the cluster had reached this timeline, and has not been promoted yet. */
  readonly restoredAfter?: number | undefined;
  /** Why it is no longer a copy. */
  readonly voided?: string;
}

/** Tells a data directory from a backup of it. */
export function fingerprint(directory: string): string | undefined {
  const path = [`${directory}/ibdata1`, `${directory}/mysql`].find(existsSync);
  return path && describeFile(path, "%i.%W");
}

/** A backup that is copied over the files keeps the fingerprint. */
function wasOverwritten({ data }: MysqlHost): boolean {
  const isBackup = BACKUP_FILES.some((name) => existsSync(`${data}/${name}`));
  return isBackup || isOverwritten(`${data}/${LABEL_FILE}`);
}

/** Also returns a label that is not valid. */
export function storedLabel({ data }: Pick<MysqlHost, "data">): StoredLabel | undefined {
  try {
    return (JSON.parse(readText(`${data}/${LABEL_FILE}`) ?? "") as StoredLabel | null) ?? undefined;
  } catch {
    return undefined;
  }
}

/** The label, if it belongs to this directory on this node. It may be of any generation. */
export function ownLabel(host: MysqlHost): StoredLabel | undefined {
  const label = storedLabel(host);
  if (typeof label?.copy !== "string" || label.voided !== undefined) return undefined;
  if (label.isTruncating && host.files.livePid("server") === undefined) return undefined;
  const isOwn =
    nodeOf(label.copy) === host.settings.self && label.fingerprint === fingerprint(host.data);
  return isOwn && !wasOverwritten(host) ? label : undefined;
}

/** Writes nothing if the label has these facts already. */
export function amendLabel(host: MysqlHost, facts: Partial<StoredLabel>): void {
  const text = amendedText(host, facts);
  if (text !== undefined) host.owner.store(`${host.data}/${LABEL_FILE}`, text);
}

/** For each start of the server. The new file tells the directory from any backup of it that was taken before. */
export function renewLabel(host: MysqlHost, facts: Partial<StoredLabel>): void {
  const text = amendedText(host, facts);
  if (text !== undefined) host.owner.renew(`${host.data}/${LABEL_FILE}`, text);
}

function amendedText(host: MysqlHost, facts: Partial<StoredLabel>): string | undefined {
  const label = storedLabel(host);
  // A new file would make an overwritten label valid again.
  return label === undefined || wasOverwritten(host) ? undefined : textOf({ ...label, ...facts });
}

/** Makes a directory a new copy. */
export function writeLabel(
  host: MysqlHost,
  directory: string,
  { generation, timeline }: Pick<DatabaseRecord, "generation" | "timeline">,
  restoredAfter?: number,
): CopyId {
  const copy = `${host.settings.self}/${randomBytes(4).toString("hex")}`;
  const mark = fingerprint(directory) ?? "";
  // In this order, so that an interruption cannot make the old label valid.
  for (const name of [LABEL_FILE, ...BACKUP_FILES])
    host.owner.act(() => rmSync(`${directory}/${name}`, { force: true }));
  host.owner.store(
    `${directory}/${LABEL_FILE}`,
    textOf({ format: 1, generation, copy, fingerprint: mark, timeline, restoredAfter }),
  );
  return copy;
}

/** The part of a copy's name that fits into the name of an account. */
export function shortId(copy: CopyId): string {
  return copy.slice(copy.lastIndexOf("/") + 1);
}

function textOf(label: StoredLabel): string {
  return Buffer.from(JSON.stringify(label)).toString("latin1");
}
