/* WAL archives for a PostgreSQL lab, and the procedures of the manual. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { formed } from "../support/formed-cluster.ts";
import { manualSection } from "../support/manual-blocks.ts";
import {
  CREATE,
  DATA,
  NEWEST,
  onHost,
  PostgresqlLab,
  pathOn,
  sql,
  succeed,
} from "./postgresql-lab.ts";

export const PGBACKREST = "/usr/bin/pgbackrest";
export const HOME = "/var/lib/postgresql";
/** A link to one directory that all nodes share. */
export const SHARED = `${HOME}/shared`;
export const ARCHIVE = `${SHARED}/archive`;
export const COPY_FROM_ARCHIVE = `cp ${ARCHIVE}/%f %p`;
/** While a node has this file, its archive_command hangs. */
export const HOLD = `${HOME}/hold`;
const COPY_TO_ARCHIVE = `while test -e ${HOLD}; do sleep 0.1; done; test ! -f ${ARCHIVE}/%f && cp %p ${ARCHIVE}/%f.tmp && mv ${ARCHIVE}/%f.tmp ${ARCHIVE}/%f`;
/** With the data directory of the version under test. */
export const BACKUPS_PAGE = manualSection("postgresql-admin", "Backups").replaceAll(
  "/var/lib/postgresql/17/main",
  DATA,
);

/** Runs shell commands as the database's user, with the programs of the version under test. */
export async function asOwner(node: LabNode, ...commands: string[]): Promise<void> {
  for (const command of commands) {
    const word = `'${command.replaceAll("'", "'\\''")}'`;
    await succeed(onHost(node, `runuser -u postgres -- sh -c ${word}`));
  }
}

/** A database that archives with cp. With `isNewest`, it is of the version in POSTGRESQL_BIN, and not in Debian's layout. */
export function archivingLab(settings: readonly string[], isNewest = false): PostgresqlLab {
  const parameters = `parameters: { archive_mode: on, wal_keep_size: 0, archive_command: "${COPY_TO_ARCHIVE}" }`;
  const layout = isNewest ? [`bin-directory: ${NEWEST}`, `data-directory: ${DATA}`] : [];
  return withSharedDirectory(new PostgresqlLab(parameters, ...layout, ...settings));
}

export function withSharedDirectory(db: PostgresqlLab): PostgresqlLab {
  const shared = sharedPath(db, SHARED);
  mkdirSync(`${shared}/archive`, { recursive: true });
  execFileSync("chown", ["-R", "postgres:", shared]);
  for (const node of db.nodes) execFileSync("ln", ["-s", shared, pathOn(node, SHARED)]);
  return db;
}

export function sharedPath(db: PostgresqlLab, path: string): string {
  return join(db.lab.directory, "shared", path.slice(SHARED.length));
}

/** Starts a database in Debian's layout on node1, and returns its primary. */
export async function startDebian(db: PostgresqlLab): Promise<LabNode> {
  for (const node of db.nodes) await succeed(onHost(node, CREATE));
  db.start();
  await formed(db.nodes);
  await succeed(db.nodes[0]!.paceline("resource", "choose-data", "db", "node1"));
  return await db.verify("first");
}

export async function addRows(primary: LabNode, count: number): Promise<void> {
  const insert = `create table if not exists counted (n int); insert into counted select generate_series(1, ${count})`;
  expect(await sql(primary, insert)).toBeDefined();
}

/** Ends the current segment, and returns its name once it is archived together with all earlier files. */
export async function archived(db: PostgresqlLab, primary: LabNode): Promise<string> {
  await sql(primary, "select pg_logical_emit_message(false, '', '')");
  const name = await sql(primary, "select pg_walfile_name(pg_switch_wal())");
  const isDone = `select count(*) = 0 and (select left(last_archived_wal, 24) >= '${name}' from pg_stat_archiver)
    from pg_ls_archive_statusdir() where name like '%.ready'`;
  await db.until(`${name} is archived`, async () => (await sql(primary, isDone)) === "t");
  return name!;
}

export async function expectRows(db: PostgresqlLab, key: string, count: number): Promise<LabNode> {
  const primary = await db.verify(key);
  for (const node of db.nodes)
    expect(await sql(node, "select count(*) from counted")).toBe(String(count));
  return primary;
}

export async function timelineOn(primary: LabNode): Promise<number> {
  const name = await sql(primary, "select pg_walfile_name(pg_current_wal_lsn())");
  return Number.parseInt(name!.slice(0, 8), 16);
}

/** The manual's restore, with another step on the chosen node. */
export async function restore(
  db: PostgresqlLab,
  node: LabNode,
  step: () => Promise<void>,
): Promise<void> {
  await succeed(node.paceline("resource", "stop", "db", "--wait"));
  for (const each of db.nodes) await asOwner(each, `rm -rf ${DATA}.old`, `mv ${DATA} ${DATA}.old`);
  await step();
  await succeed(node.paceline("resource", "start", "db"));
  await succeed(node.paceline("resource", "choose-data", "db", node.name, "--accept-loss"));
}

export async function historyShows(
  db: PostgresqlLab,
  node: LabNode,
  pattern: RegExp,
): Promise<void> {
  await db.until(`the history shows ${pattern}`, async () =>
    pattern.test((await node.paceline("history", "-n", "4000")).stdout),
  );
}

export async function applyDefinition(node: LabNode, text: string): Promise<void> {
  const file = `${node.directory}/next.yaml`;
  writeFileSync(file, text);
  await succeed(node.paceline("config", "apply", file, "--yes"));
}

/** Leaves a replica in standby, with WAL missing that only the archive has. It needs a small `max-retained-wal`. */
export async function outrun(
  db: PostgresqlLab,
  primary: LabNode,
  replica: LabNode,
  write: () => Promise<void>,
): Promise<void> {
  await succeed(primary.paceline("node", "standby", replica.name, "--wait"));
  await write();
  const needed = await archived(db, primary);
  await db.until(`the primary has removed ${needed}`, async () => {
    await archived(db, primary);
    await sql(primary, "checkpoint");
    return !existsSync(pathOn(primary, `${DATA}/pg_wal/${needed}`));
  });
}
