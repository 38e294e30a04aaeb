/* Receives a copy of a MariaDB primary. */

import { once } from "node:events";
import { addAbortSignal } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { TLSSocket } from "node:tls";
import { errorText } from "../../../core/error-text.ts";
import { startTool } from "../../../io/process/start-process.ts";
import { AgentError } from "../../../model/agents/agent-message.ts";
import { mkdirSync, readdirSync, readText, rmSync } from "../../common/as-owner.ts";
import { freeMegabytes } from "../../common/data-owner.ts";
import { holdsWithin } from "../../common/driver-attempts.ts";
import type { History } from "../gtids/gtid-position.ts";
import { historyOfBackup } from "../gtids/mariadb-gtids.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import type { Options } from "../host/server-options.ts";
import { backupError, copyPort } from "./backup-donor.ts";
import type { CopyRequest } from "./copy-request.ts";
import { connectStream, readStream } from "./copy-stream.ts";
import { type KeyDigests, readKeys, requireKeys } from "./encryption-keys.ts";

/** The primary's next monitor starts the donor. */
const DONOR_MS = 15_000;
const SPARE_MEGABYTES = 200;

/** Returns the GTIDs of the copy. */
export async function takeBackup(
  host: MysqlHost,
  request: CopyRequest,
  directory: string,
  options: Options,
): Promise<History> {
  const { owner } = host;
  const [backupTool, streamTool] = [host.tool("mariadb-backup"), host.tool("mbstream")];
  owner.act(() => mkdirSync(directory));
  const socket = addAbortSignal(request.signal, await connectToDonor(host, request));
  const extractor = startTool(owner.command([streamTool, "-x", "-C", directory]), owner.env);
  let errors = "";
  extractor.stderr.on("data", (chunk) => {
    errors += chunk;
  });
  const exit = once(extractor, "close");
  const chunks = receive(host, request, socket, readKeys(host.data, options));
  const failure = await pipeline(chunks, extractor.stdin).catch((error: Error) => error);
  socket.destroy();
  const [code] = await exit;
  if (failure && !/EPIPE|Premature/.test(errorText(failure))) throw failure;
  if (failure || code !== 0)
    throw new Error(`mbstream has failed: ${errors.trim().split("\n")[0] || failure?.message}`);
  const position = await positionOfBackup(request, directory);
  request.close();
  // The donor has written the page size, the layout of the tablespaces and the options of its key plugin there.
  const settings = `${directory}/backup-my.cnf`;
  await owner
    .run([backupTool, `--defaults-file=${settings}`, "--prepare", `--target-dir=${directory}`])
    .catch((error: unknown) => {
      throw new Error(`mariadb-backup --prepare has failed: ${backupError(errorText(error))}`);
    });
  // The settings may include the password of a key file.
  for (const path of [settings, `${directory}/.paceline`])
    owner.act(() => rmSync(path, { recursive: true, force: true }));
  const link = readdirSync(directory, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith(".isl"),
  );
  if (link !== undefined)
    throw new AgentError(
      "COPY_UNSUPPORTED",
      `${link.slice(0, -4)} has a DATA DIRECTORY, and cannot be copied`,
      "move that table into the data directory",
    );
  return historyOfBackup(request.source.applied, position);
}

/**
 * The backup also names GTIDs, but those of `gtid_current_pos`. That omits transactions with another server's ID, such as
 * replayed ones, and includes whatever `mysql.gtid_slave_pos` holds.
 */
async function positionOfBackup(request: CopyRequest, directory: string): Promise<History> {
  const info = ["mariadb_backup", "xtrabackup"].map((name) =>
    readText(`${directory}/${name}_binlog_info`),
  );
  const [file, offset] = info.find(Boolean)?.trim().split("\t") ?? [];
  const position = file && (await request.gtidsAt(file, Number(offset)));
  if (!position) throw new Error("the backup has no GTID position");
  return position;
}

async function connectToDonor(host: MysqlHost, request: CopyRequest): Promise<TLSSocket> {
  let result: TLSSocket | string = "";
  await holdsWithin(DONOR_MS, async () => {
    request.signal.throwIfAborted();
    const secret = host.files.recall("password")!;
    result = await connectStream(secret, request.source.address, copyPort(host)).catch(errorText);
    return typeof result !== "string";
  });
  if (typeof result !== "string") return result;
  throw new AgentError(
    "COPY_NOT_RECEIVED",
    `${request.name} sends no copy: ${result}`,
    `open TCP port ${copyPort(host)} between the nodes, or set copy-port`,
  );
}

async function* receive(
  host: MysqlHost,
  request: CopyRequest,
  socket: TLSSocket,
  keys: KeyDigests,
): AsyncGenerator<Buffer> {
  let [bytes, total] = [0, 0];
  const chunks = readStream(socket, {
    size(content) {
      total = Number(content);
      requireSpace(host, total);
    },
    keys: (content) => requireKeys(keys, JSON.parse(content) as KeyDigests, request.name),
  });
  for await (const chunk of chunks) {
    bytes += chunk.length;
    request.advance(bytes, total);
    yield chunk;
  }
}

function requireSpace({ data, workDirectory }: MysqlHost, bytes: number): void {
  const [needed, free] = [Math.ceil(bytes / 2 ** 20) + SPARE_MEGABYTES, freeMegabytes(data)];
  if (needed <= free) return;
  throw new AgentError(
    "COPY_LACKS_SPACE",
    `a new copy needs ${needed} MB beside the old data, and ${free} MB are free`,
    `free some space; see ${workDirectory} for data that was set aside`,
  );
}
