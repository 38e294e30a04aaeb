/* Creates, copies or rewinds the data directory, in a process of its own. */
import {
  appendFileSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  rmSync,
} from "node:fs";
import { basename, dirname, join } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { runProgram } from "../../io/process/run-program.ts";
import { runBlocking } from "../../io/process/start-process.ts";
import type { DatabaseRecord } from "../../replication/database-record.ts";
import type { Job } from "../../replication/replication-steps.ts";
import { freeMegabytes, syncPath } from "../common/data-owner.ts";
import { holdsWithin, succeeds } from "../common/driver-attempts.ts";
import { fingerprint, rewindMark, voidLabel, writeLabel } from "./copy-label.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import { connectionTo, slotOf } from "./replication-names.ts";
import { bytesOf, segmentName } from "./wal-position.ts";

export interface JobOrder {
  /** Those of the agent's call. */
  readonly args: readonly string[];
  readonly job: Job;
  readonly record: DatabaseRecord;
}

export async function runJob(host: PostgresqlHost, { job, record }: JobOrder): Promise<void> {
  // A job whose driver was killed before it could record the job could not be aborted.
  if (!(await holdsWithin(5_000, () => host.files.livePid("job") === process.pid))) return;
  try {
    if (job.kind === "initialize") return await initialize(host);
    if (job.kind === "recover")
      throw new Error(`${host.data} is an unfinished restore | complete its recovery by hand`);
    const source = connectionTo(host, job.source);
    if (job.kind === "rewind") {
      await awaitCheckpoint(host, source, record.timeline);
      const isSaved = await saveWal(host, record.timeline, bytesOf(job.fork), bytesOf(job.end));
      if (isSaved && (await succeeds(() => rewind(host, source, record)))) return;
    }
    await copy(host, source, record);
  } catch (error) {
    process.stderr.write(`${errorText(error)}\n`);
    host.files.hasLasted("job-failed", 0);
  }
}

/** The monitor reads the progress and the errors in the job's output. */
async function runVisibly(
  { owner, bin }: PostgresqlHost,
  name: string,
  ...args: readonly string[]
): Promise<void> {
  const options = { env: owner.env, stdout: "inherit", stderr: "inherit", fastPath: true } as const;
  const { code, signal } = await runProgram(owner.command([`${bin}/${name}`, ...args]), options);
  if (code !== 0) throw new Error(`${name} ended with ${signal ?? code}`);
}

/** Returns a temporary directory, which has never held a database that was started. */
async function prepareDirectory({ data, owner }: PostgresqlHost): Promise<string> {
  const parent = dirname(data);
  const { name, gid } = owner.account;
  if (await succeeds(() => runBlocking(["mountpoint", "-q", data])))
    throw new Error(`${data} is a mount point, and cannot be replaced | use a directory below it`);
  if (!existsSync(parent)) runBlocking(["install", "-d", "-o", name, "-g", String(gid), parent]);
  if (!(await succeeds(() => owner.run(["test", "-w", parent]))))
    throw new Error(
      `${name} cannot write to ${parent} | mount the volume, or run: chown ${name} ${parent}`,
    );
  const temporary = `${data}.copying`;
  owner.act(() => rmSync(temporary, { recursive: true, force: true }));
  return temporary;
}

/** rename(2) replaces only an empty directory. */
function moveIntoPlace(host: PostgresqlHost, temporary: string): void {
  host.owner.act(() => renameSync(temporary, host.data));
  removeRewindMark(host);
}

function removeRewindMark(host: PostgresqlHost): void {
  rmSync(rewindMark(host), { force: true });
  syncPath(dirname(host.data));
}

async function initialize(host: PostgresqlHost): Promise<void> {
  const temporary = await prepareDirectory(host);
  const options = [
    "-E",
    "UTF8",
    "--data-checksums",
    "--auth-local=peer",
    "--auth-host=scram-sha-256",
  ];
  await runVisibly(host, "initdb", "-D", temporary, ...options);
  host.owner.act(() =>
    appendFileSync(`${temporary}/postgresql.conf`, "unix_socket_directories = '/run/postgresql'\n"),
  );
  moveIntoPlace(host, temporary);
}

function requireSpace({ data }: PostgresqlHost, megabytes: number): void {
  const parent = dirname(data);
  const free = freeMegabytes(parent);
  if (free >= megabytes) return;
  const old = readdirSync(parent, { withFileTypes: true })
    .filter(
      (each) =>
        each.isDirectory() && each.name.replace(/\.(diverged|replaced)-.*/, "") === basename(data),
    )
    .map(({ name }) => join(parent, name))
    .sort()
    .findLast((path) => readdirSync(path).length > 0);
  const advice = old
    ? `free some space, or delete old data that you no longer need: rm -r '${old}'`
    : "enlarge the file system";
  throw new Error(`${megabytes} MB are needed in ${parent}, and ${free} MB are free | ${advice}`);
}

async function copy(host: PostgresqlHost, source: string, record: DatabaseRecord): Promise<void> {
  const { data, owner } = host;
  const temporary = await prepareDirectory(host);
  const size = "SELECT sum(pg_database_size(oid))::bigint / 1048576 + 64 FROM pg_database";
  const [[megabytes] = []] = await host.psql(`${source} replication=database`, [size], 60_000);
  requireSpace(host, Number(megabytes));
  await host.end("fast");
  const options = ["-w", "-X", "stream", "-S", slotOf(host.settings.self), "-c", "fast", "-P"];
  await runVisibly(host, "pg_basebackup", "-d", source, "-D", temporary, ...options);
  owner.touch(`${temporary}/standby.signal`);
  writeLabel(host, temporary, record);
  if (existsSync(data) && !(await succeeds(() => rmdirSync(data)))) {
    const time = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
    owner.act(() => renameSync(data, `${data}.replaced-${time}`));
  }
  moveIntoPlace(host, temporary);
}

/** Before version 16, pg_rewind sees the new timeline only after a checkpoint. */
async function awaitCheckpoint(
  host: PostgresqlHost,
  source: string,
  timeline: number,
): Promise<void> {
  const check = async (): Promise<void> => {
    const [[found] = []] = await host.psql(source, [
      "SELECT timeline_id FROM pg_control_checkpoint()",
    ]);
    if (Number(found) !== timeline)
      throw new Error("the primary has not completed a checkpoint since its promotion");
  };
  if (!(await holdsWithin(10_000, () => succeeds(check)))) await check();
}

/** Keeps the WAL that a rewind discards, under the same name on every attempt. Returns false if some is gone. */
async function saveWal(
  host: PostgresqlHost,
  timeline: number,
  from: bigint,
  to: bigint,
): Promise<boolean> {
  const { data, owner } = host;
  const saved = `${data}.diverged-${timeline}-${from}`;
  const size = BigInt((await host.controlData()).get("Bytes per WAL segment") ?? 0);
  if (size === 0n) throw new Error(`pg_controldata cannot read ${data}`);
  const first = from - (from % size);
  requireSpace(host, Number((to - first + 2n * size) >> 20n));
  owner.act(() => mkdirSync(saved, { recursive: true }));
  const all = readdirSync(`${data}/pg_wal`);
  for (let bytes = first; bytes < to; bytes += size) {
    // The first eight digits are the timeline.
    const suffix = segmentName(timeline, bytes, size).slice(8);
    const names = all.filter((name) => name.slice(8) === suffix);
    if (names.length === 0) return false;
    for (const name of names) {
      owner.act(() => copyFileSync(`${data}/pg_wal/${name}`, `${saved}/${name}`));
      syncPath(`${saved}/${name}`);
    }
  }
  for (const directory of [saved, dirname(data)]) syncPath(directory);
  return true;
}

async function rewind(host: PostgresqlHost, source: string, record: DatabaseRecord): Promise<void> {
  const { data, owner } = host;
  await host.end("fast");
  owner.store(rewindMark(host), fingerprint(host, data) ?? "");
  voidLabel(host);
  await runVisibly(
    host,
    "pg_rewind",
    "-D",
    data,
    `--source-server=${source} dbname=postgres`,
    "--no-ensure-shutdown",
    "-P",
  );
  if (!host.dataHas("backup_label")) throw new Error("pg_rewind has found nothing to rewind");
  owner.touch(`${data}/standby.signal`);
  writeLabel(host, data, record);
  removeRewindMark(host);
}
