/* Sends copies of a MariaDB primary. It is a process of its own, and listens only while a node asks for one. */

import { once } from "node:events";
import { lstatSync } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { TLSSocket } from "node:tls";
import { errorText } from "../../../core/error-text.ts";
import { startTool } from "../../../io/process/start-process.ts";
import type { Peer } from "../../../replication/replica-group.ts";
import { becomeOwner, readdirSync } from "../../common/as-owner.ts";
import { isRecordedAs, type JobOrder, startOwnProgram } from "../../common/background-jobs.ts";
import { AGENT_USER, agentPassword } from "../accounts/agent-account.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { readOptions } from "../host/server-options.ts";
import { lastLaunch } from "../server/server-launch.ts";
import { acceptsKeys, createStreamServer, frame } from "./copy-stream.ts";
import { type KeyDigests, readKeys } from "./encryption-keys.ts";

const IDLE_MS = 15_000;
const STALL_MS = 15_000;
/** Logs, and the directories that the backup excludes. Only root can read `lost+found`. */
const NOT_COPIED = /^\.|^lost\+found$|\.\d{6,}$|^ib_logfile|^ibtmp|\.log$/;

export function copyPort(host: MysqlHost): number {
  return Number(host.parameter("copy_port") ?? 4444);
}

export interface DonorOrder extends Pick<JobOrder, "args"> {
  /** This node's addresses in the cluster. */
  readonly addresses: readonly string[];
}

/** Returns the error of the last donor, if that could not listen. */
export function serveCopies(host: MysqlHost, peers: readonly Peer[]): string | undefined {
  if (host.dialect.name !== "MariaDB" || host.files.livePid("donor") !== undefined)
    return undefined;
  const error = host.files.recall("donor-output");
  const { addresses = [] } = peers.find(({ name }) => name === host.settings.self) ?? {};
  startOwnProgram(host, "donor", { args: host.call.args, addresses } satisfies DonorOrder);
  return error || undefined;
}

/** Gives up root before it accepts a connection. */
export async function runDonor(host: MysqlHost, { addresses }: DonorOrder): Promise<void> {
  const { files, owner } = host;
  if (!(await isRecordedAs(files, "donor"))) return;
  const secret = files.recall("password")!;
  const { socket: socketPath = "", parameters = {} } = lastLaunch(host) ?? {};
  // The option files may have become invalid since the start, which must not prevent a copy.
  const keys = readKeys(host.data, await readOptions(host, parameters).catch(() => ({})));
  const login = ["[client]", `user=${AGENT_USER}`, `password=${agentPassword(host)}`];
  files.share("backup.cnf", login.join("\n"), owner.account);
  let active = 0;
  const idle = setTimeout(() => (active === 0 ? process.exit(0) : idle.refresh()), IDLE_MS);
  const serve = (socket: TLSSocket): void => {
    active++;
    socket.setKeepAlive(true, 5_000);
    // A receiver that is frozen or has lost power closes nothing.
    socket.setTimeout(STALL_MS).on("timeout", () => socket.writableLength > 0 && socket.destroy());
    void pipeline(backup(host, socketPath, keys, socket), socket)
      .catch(() => undefined)
      .then(() => {
        active--;
        idle.refresh();
      });
  };
  const attempts = await Promise.allSettled(
    addresses.map((each) =>
      once(createStreamServer(secret, serve).listen(copyPort(host), each), "listening"),
    ),
  );
  becomeOwner();
  // The address of a link that is down may be missing.
  const errors = attempts.flatMap((each) => (each.status === "rejected" ? each.reason : []));
  const error = errors.find(({ code }) => code !== "EADDRNOTAVAIL") ?? errors[addresses.length - 1];
  if (error === undefined) return;
  process.stderr.write(`${errorText(error)}\n`);
  process.exit(1);
}

/** Selects the line of mariadb-backup's output to show. Its last one is often only a summary. */
export function backupError(log: string): string {
  return /^.*\b(error|failed)\b.*$/im.exec(log)?.[0] ?? log.trim().split("\n").at(-1)!;
}

function sizeOf(directory: string, depth = 0): number {
  return readdirSync(directory).reduce((sum, name) => {
    const stats = lstatSync(join(directory, name), { throwIfNoEntry: false });
    if (stats === undefined || NOT_COPIED.test(name)) return sum;
    return (
      sum + (stats.isDirectory() && depth === 0 ? sizeOf(join(directory, name), 1) : stats.size)
    );
  }, 0);
}

async function* backup(
  host: MysqlHost,
  socketPath: string,
  keys: KeyDigests,
  socket: TLSSocket,
): AsyncGenerator<Buffer> {
  const { owner, files, data } = host;
  try {
    yield frame("size", String(sizeOf(data)));
    if (acceptsKeys(socket)) yield frame("keys", JSON.stringify(keys));
    const tool = startTool(
      owner.command([
        host.tool("mariadb-backup"),
        `--defaults-file=${files.path("backup.cnf")}`,
        ...[
          "--backup",
          "--stream=mbstream",
          `--datadir=${data}`,
          "--databases-exclude=.paceline lost+found",
        ],
        ...[`--socket=${socketPath}`, `--target-dir=${host.workDirectory}`],
      ]),
      owner.env,
    );
    // It may hold locks that block every commit, so it must not wait for a receiver that is gone.
    socket.resume().once("close", () => tool.kill("SIGKILL"));
    let log = "";
    tool.stderr.on("data", (chunk) => {
      log = (log + chunk).slice(-4_000);
    });
    const exit = once(tool, "close");
    for await (const chunk of tool.stdout) {
      yield frame("data", chunk);
    }
    const [code] = await exit;
    yield frame(
      "end",
      code === 0 ? "" : `mariadb-backup has failed on ${host.settings.self}: ${backupError(log)}`,
    );
  } catch (error) {
    yield frame("end", errorText(error));
  }
}
