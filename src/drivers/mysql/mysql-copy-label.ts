/* `paceline.id` identifies a data directory as one copy of one generation (rule 6), and holds what is known about it. */
import { randomBytes } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { runBlocking } from "../../io/process/start-process.ts";
import { type CopyId, type DatabaseRecord, nodeOf } from "../../replication/database-record.ts";
import { readText } from "../common/runtime-files.ts";
import type { MysqlHost } from "./mysql-host.ts";

export const LABEL_FILE = "paceline.id";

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
  /** It has not been started since its promotion. */
  readonly wasPrimary?: boolean;
  /** Its start is discarding the tail of its log. If that is interrupted, its rows and its GTIDs may disagree. */
  readonly isTruncating?: boolean;
  /** Why it is no longer a copy. */
  readonly voided?: string;
}

let cached = { version: "", value: "" };

/** Tells a data directory from a backup of it. Unlike Node.js, stat(1) shows when the birth time is unknown. */
export function fingerprint(directory: string): string | undefined {
  const path = [`${directory}/ibdata1`, `${directory}/mysql`].find(existsSync);
  if (path === undefined) return undefined;
  const { dev, ino, birthtimeNs } = statSync(path, { bigint: true });
  const version = `${dev}.${ino}.${birthtimeNs}`;
  if (cached.version !== version)
    cached = { version, value: runBlocking(["stat", "-Lc", "%i.%W", path]).toString().trim() };
  return cached.value;
}

/** Also returns a label that is not valid. */
export function storedLabel({ data }: MysqlHost): StoredLabel | undefined {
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
  return isOwn ? label : undefined;
}

export function amendLabel(host: MysqlHost, facts: Partial<StoredLabel>): void {
  const label = storedLabel(host);
  if (label !== undefined) store(host, host.data, { ...label, ...facts });
}

/** Makes a directory a new copy. */
export function writeLabel(
  host: MysqlHost,
  directory: string,
  { generation, timeline }: Pick<DatabaseRecord, "generation" | "timeline">,
): CopyId {
  const copy = `${host.settings.self}/${randomBytes(4).toString("hex")}`;
  const mark = fingerprint(directory) ?? "";
  store(host, directory, { format: 1, generation, copy, fingerprint: mark, timeline });
  return copy;
}

/** The part of a copy's name that fits into the name of an account. */
export function shortId(copy: CopyId): string {
  return copy.slice(copy.lastIndexOf("/") + 1);
}

function store({ owner }: MysqlHost, directory: string, label: StoredLabel): void {
  owner.store(`${directory}/${LABEL_FILE}`, Buffer.from(JSON.stringify(label)).toString("latin1"));
}
