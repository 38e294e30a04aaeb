/* Creates, recovers, copies or rewinds the data directory, in a process of its own. */
import { appendFileSync } from "node:fs";
import { errorText } from "../../core/error-text.ts";
import type { DatabaseRecord } from "../../replication/database-record.ts";
import type { Job } from "../../replication/replication-steps.ts";
import { holdsWithin } from "../common/driver-attempts.ts";
import { recover } from "./archive-recovery.ts";
import { copy } from "./data-copy.ts";
import { rewind } from "./data-rewind.ts";
import { moveIntoPlace, prepareDirectory, runVisibly } from "./job-tools.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import { connectionTo } from "./replication-names.ts";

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
    if (job.kind === "recover") return await recover(host, record);
    const source = connectionTo(host, job.source);
    if (job.kind === "rewind" && (await rewind(host, source, record, job))) return;
    await copy(host, source, record);
  } catch (error) {
    process.stderr.write(`${errorText(error)}\n`);
    host.files.hasLasted("job-failed", 0);
  }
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
  await runVisibly(host, [`${host.bin}/initdb`, "-D", temporary, ...options]);
  host.owner.act(() =>
    appendFileSync(`${temporary}/postgresql.conf`, "unix_socket_directories = '/run/postgresql'\n"),
  );
  moveIntoPlace(host, temporary);
}
