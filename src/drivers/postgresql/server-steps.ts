import { chmodSync, chownSync, existsSync, mkdirSync, rmSync, statSync } from "node:fs";
import { resolve } from "node:path";
import { errorText } from "../../core/error-text.ts";
import type { Peer } from "../../replication/replica-group.ts";
import type { ServerSteps } from "../../replication/replication-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { freeMegabytes } from "../common/data-owner.ts";
import { succeeds } from "../common/driver-attempts.ts";
import { withOutputTo } from "../common/runtime-files.ts";
import { refreshSettings, setRole, writeSettings } from "./managed-settings.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";
import type { ServerObserver } from "./server-observer.ts";
import { reviewServer } from "./server-review.ts";

const SOCKET_DIRECTORY = "/run/postgresql";
const FREE_MEGABYTES_MIN = 16;

/** Each setting with its name in the output of pg_controldata. */
const INHERITED_LIMITS = {
  max_connections: "max_connections",
  max_worker_processes: "max_worker_processes",
  max_wal_senders: "max_wal_senders",
  max_prepared_transactions: "max_prepared_xacts",
  max_locks_per_transaction: "max_locks_per_xact",
};

const NEEDS_COPY = {
  down: /^(requested timeline|could not locate)/,
  starting: /has already been removed/,
};

export function serverSteps(server: ServerObserver): Driven<ServerSteps> {
  const { host } = server;
  const { files } = host;
  return {
    observe: () => server.observe(),
    async launch(peers) {
      try {
        await launch(host, peers);
        return true;
      } catch (error) {
        files.remember("launch-error", errorText(error));
        return false;
      }
    },
    isStarting: () => (host.postmaster()?.status ?? "ready") !== "ready",
    shutDown: (mode) => succeeds(() => host.end(mode)),
    refreshSettings: (peers) => refreshSettings(host, peers).then(() => undefined, errorText),
    reviewServer: () => reviewServer(server),
    hasSpace: () => freeMegabytes(host.data) >= FREE_MEGABYTES_MIN,
    logFile: () => currentLog(host),
    async diagnose(state) {
      const reason = (state === "down" && files.recall("launch-error")) || (await lastFatal(host));
      return { reason, needsCopy: NEEDS_COPY[state].test(reason) };
    },
    hasPassword: () => Boolean(files.recall("pgpass")),
    storePassword: (password) =>
      succeeds(() => files.share("pgpass", `*:*:*:paceline:${password}`, host.owner.account)),
  };
}

async function launch(host: PostgresqlHost, peers: readonly Peer[]): Promise<void> {
  const { files, owner, data } = host;
  const limits = files.has("launched") ? await inheritedLimits(host) : [];
  files.forget("launched", "launch-error", "starting", "role.conf", "pgpass");
  files.hasLasted("launched", 0);
  await host.end("leftovers");
  if (!existsSync(SOCKET_DIRECTORY)) {
    mkdirSync(SOCKET_DIRECTORY);
    chownSync(SOCKET_DIRECTORY, owner.account.uid, owner.account.gid);
    chmodSync(SOCKET_DIRECTORY, 0o2775);
  }
  // Rule 1.
  setRole(host, "launched");
  await writeSettings(host, peers);
  owner.touch(`${data}/standby.signal`);
  owner.act(() => rmSync(`${data}/postmaster.pid`, { force: true }));
  const options = [`config_file=${host.config}`, `data_directory=${data}`, ...limits].flatMap(
    (each) => ["-c", each],
  );
  const program = withOutputTo(host.log, [`${host.bin}/postgres`, "-D", data, ...options]);
  files.startDetached("server", "launch-error", owner.command(program), owner.env);
}

/** A standby refuses to start with lower limits than its primary had. */
async function inheritedLimits(host: PostgresqlHost): Promise<string[]> {
  const control = await host.controlData();
  const limits: string[] = [];
  for (const [name, label] of Object.entries(INHERITED_LIMITS)) {
    const needed = Number(control.get(`${label} setting`));
    if (needed > (await host.configured(name).then(Number, () => needed)))
      limits.push(`${name}=${needed}`);
  }
  return limits;
}

/** With logging_collector, which is Red Hat's default, only errors before its start reach our log. */
function currentLog({ owner, data, log }: PostgresqlHost): string {
  try {
    const name = /^stderr (.*)/m.exec(owner.read(`${data}/current_logfiles`))?.[1];
    const collected =
      name === undefined ? log : resolve(data, Buffer.from(name, "latin1").toString());
    const ownTime = statSync(log, { throwIfNoEntry: false })?.mtimeMs ?? 0;
    return statSync(collected).mtimeMs >= ownTime ? collected : log;
  } catch {
    return log;
  }
}

async function lastFatal(host: PostgresqlHost): Promise<string> {
  const tail = await host.owner.run(["tail", "-n", "30", currentLog(host)]).catch(() => "");
  const messages = [...tail.matchAll(/^.*(?:FATAL|PANIC): +(.*)/gm)].map(([, message]) => message!);
  return messages.findLast((each) => !each.includes("the database system is")) ?? "";
}
