/* Creates or copies the database, in a process of its own. */

import { dirname } from "node:path";
import { errorText } from "../../../core/error-text.ts";
import type { DatabaseRecord } from "../../../replication/database-record.ts";
import type { Peer } from "../../../replication/replica-group.ts";
import { mkdirSync, rmSync } from "../../common/as-owner.ts";
import type { JobOrder } from "../../common/background-jobs.ts";
import { ownLabel, storedLabel, writeLabel } from "../host/mysql-copy-label.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { provideDirectory } from "../host/server-directories.ts";
import {
  asArguments,
  definedParameters,
  firstError,
  type Options,
  pathsOf,
  readOptions,
  type ServerPaths,
  withoutLogs,
} from "../host/server-options.ts";
import { findMismatch, requireSupported } from "../host/unsupported-options.ts";
import { claimFiles, noteBinlogOwner } from "../server/own-files.ts";
import { takeBackup } from "./backup-copy.ts";
import { clone, initializeMysql } from "./clone-copy.ts";
import { CopyRequest } from "./copy-request.ts";
import {
  databaseEntries,
  finishReplacement,
  replaceData,
  requireNoGuests,
  stagingDirectory,
} from "./mysql-data-replacement.ts";

export async function runJob(host: MysqlHost, { job, record }: JobOrder): Promise<void> {
  const { owner, workDirectory } = host;
  await provideDirectory(host, host.data);
  finishReplacement(host);
  const options = await readOptions(host, definedParameters(host));
  await requireSupported(host, options, () => job.kind === "initialize");
  const purpose = { generation: record.generation, isNew: job.kind === "initialize" };
  const own = await claimFiles(host, options, definedParameters(host), purpose);
  const { binlog, binlogIndex }: ServerPaths = pathsOf(host, { ...options, ...own });
  requireNoGuests(host);
  const clear = (): void =>
    owner.act(() => {
      mkdirSync(workDirectory, { recursive: true });
      for (const path of [stagingDirectory(host), `${workDirectory}/scratch`])
        rmSync(path, { recursive: true, force: true });
    });
  clear();
  const staged = await ("source" in job
    ? copy(host, job.source, record, options)
    : initialize(host)
  ).catch((error: unknown) => {
    // A failed copy must not keep the space that the old data needs.
    clear();
    throw error;
  });
  await owner.run(["sync", "--file-system", workDirectory]);
  await host.end("fast");
  if (job.kind === "initialize" && databaseEntries(host).length > 0)
    throw new Error(`${host.data} is no longer empty`);
  requireNoGuests(host);
  await provideDirectory(host, dirname(binlog));
  noteBinlogOwner(host, binlog);
  replaceData(host, { binlog, binlogIndex, ...staged });
  clear();
}

async function initialize(host: MysqlHost): Promise<{ reason: string }> {
  const directory = stagingDirectory(host);
  if (host.dialect.name === "MySQL") await initializeMysql(host, directory);
  else {
    const options = [`--datadir=${directory}`, "--skip-test-db", "--skip-name-resolve"];
    const program = host.withOptionFiles(
      host.tool("mariadb-install-db"),
      ...options,
      ...asArguments(definedParameters(host)),
      ...withoutLogs(directory),
    );
    // The script prints its own errors on stdout, and ends with general advice.
    await host.owner
      .run(["sh", "-c", 'exec "$@" >&2', "sh", ...program])
      .catch((error: unknown) => {
        const output = errorText(error);
        const cause = /^(?:FATAL )?ERROR\b.*/im.exec(output)?.[0];
        const text = output.includes("[ERROR]") || !cause ? firstError(output) : cause;
        throw new Error(`mariadb-install-db has failed: ${text}`);
      });
  }
  return { reason: "the data directory was empty" };
}

async function copy(host: MysqlHost, source: Peer, record: DatabaseRecord, options: Options) {
  const reason = describeReplaced(host, record);
  const request = await CopyRequest.open(host, source, record.timeline);
  try {
    const mismatch = findMismatch(options, request.source.variables, source.name);
    if (mismatch !== undefined) throw mismatch;
    await host.end("fast");
    await request.awaitTurn();
    const directory = stagingDirectory(host);
    const history = await (host.dialect.name === "MariaDB"
      ? takeBackup(host, request, directory, options)
      : clone(host, request, directory));
    writeLabel(host, directory, record);
    return { reason, history };
  } finally {
    request.close();
  }
}

function describeReplaced(host: MysqlHost, { generation }: DatabaseRecord): string {
  const label = storedLabel(host);
  if (label?.generation !== generation) return "another node's data was chosen";
  if (label.isForked) return "it was written to outside the cluster";
  if (label.voided !== undefined) return label.voided;
  if (label.isTruncating) return "its unconfirmed commits could not be discarded";
  if (ownLabel(host) === undefined) return "it was restored, or copied from elsewhere";
  return host.files.has("server-refused-twice")
    ? "the primary no longer had the binary log that it needed"
    : "it had commits that the primary lacks, or reinit was requested";
}
