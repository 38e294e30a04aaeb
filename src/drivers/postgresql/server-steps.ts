import { statSync } from "node:fs";
import { resolve } from "node:path";
import { errorText } from "../../core/error-text.ts";
import { taggedErrorText, withoutReason, withReason } from "../../model/agents/agent-message.ts";
import type { Peer } from "../../replication/replica-group.ts";
import type { ServerSteps } from "../../replication/replication-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { rmSync } from "../common/as-owner.ts";
import { isFull } from "../common/data-owner.ts";
import { succeeds } from "../common/driver-attempts.ts";
import { provideDirectory } from "../common/owned-directories.ts";
import { withOutputTo } from "../common/runtime-files.ts";
import { markStarted } from "./copies/copy-label.ts";
import type { PostgresqlHost } from "./host/postgresql-host.ts";
import { RUN_NAMES } from "./host/postgresql-host.ts";
import { measureReplication } from "./review/replication-measures.ts";
import { reviewServer } from "./review/server-review.ts";
import { chooseAwaitedSenders } from "./server/awaited-senders.ts";
import {
  lastInstallation,
  refreshSettings,
  SERVER_FILE,
  writeSettings,
} from "./server/managed-settings.ts";
import type { ServerObserver } from "./server/server-observer.ts";
import type { Settings } from "./settings/config-lines.ts";
import { definedParameters } from "./settings/defined-settings.ts";
import { INHERITED_LIMITS, pinnedSettings } from "./settings/required-settings.ts";
import { SYNCS_SLOTS, setRole } from "./settings/role-settings.ts";
import { isVolatile, runtimeDirectories } from "./settings/settings-trial.ts";
import { removeUnusedPlaceholders } from "./wal/timeline-choice.ts";

const SOCKET_DIRECTORY = "/run/postgresql";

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
        files.remember("launch-error", taggedErrorText(error));
        return false;
      }
    },
    isStarting: () => (host.postmaster()?.status ?? "ready") !== "ready",
    async shutDown(mode) {
      if (mode === "fast" && server.primary) await succeeds(() => chooseAwaitedSenders(server));
      return await succeeds(() => host.end(mode));
    },
    refreshSettings: (peers) => refreshSettings(server, peers).then(() => undefined, errorText),
    reviewServer: async (peers, written) => ({
      ...(await reviewServer(server, peers, () => currentLog(host))),
      measures: await measureReplication(server, written),
    }),
    fullDirectory: () => [host.data, `${host.data}/pg_wal`].find(isFull),
    logFile: () => currentLog(host),
    async diagnose(state) {
      const error = (state === "down" && files.recall("launch-error")) || (await lastFatal(host));
      const reason = withoutReason(error);
      const refusal = reason === error ? undefined : withReason("SERVER_NOT_STARTING", error);
      return { reason, refusal, needsCopy: NEEDS_COPY[state].test(reason) };
    },
    hasPassword: () => Boolean(files.recall("pgpass")),
    storePassword: (password) =>
      succeeds(() => files.share("pgpass", `*:*:*:paceline:${password}`, host.owner.account)),
  };
}

async function launch(host: PostgresqlHost, peers: readonly Peer[]): Promise<void> {
  const { files, owner, data } = host;
  files.forget("launched", "launch-error", "starting", "role.conf", "pgpass", SYNCS_SLOTS);
  files.hasLasted("launched", 0);
  await host.end("leftovers");
  // Rule 1.
  setRole(host, "launched");
  const [{ values, parameters }, control] = await Promise.all([
    writeSettings(host, peers),
    host.controlData(),
  ]);
  // The plan may have taken the parameters from a file that the user can write.
  const named = (): string[] => runtimeDirectories(definedParameters(host));
  for (const path of [SOCKET_DIRECTORY, ...runtimeDirectories(values).filter(isVolatile)])
    await provideDirectory(owner, path, { runNames: RUN_NAMES, named, mode: "2775" });
  removeUnusedPlaceholders(host);
  // On a full disk, the space of this file suffices to renew the mark.
  owner.act(() => rmSync(`${data}/postmaster.pid`, { force: true }));
  markStarted(host);
  owner.touch(`${data}/standby.signal`);
  const options = [
    ["config_file", files.path(SERVER_FILE)],
    ["data_directory", data],
    ...pinnedSettings(host.dataVersion(), parameters),
    ...inheritedLimits(values, control),
  ].flatMap(([name, value]) => ["-c", `${name}=${value}`]);
  const program = withOutputTo(host.log, [`${host.bin}/postgres`, "-D", data, ...options]);
  files.startDetached("server", "launch-error", owner.command(program), owner.env);
}

/** A standby refuses to start with lower limits than its primary had. */
function inheritedLimits(configured: Settings, control: Settings): [string, string][] {
  return [...INHERITED_LIMITS].flatMap(([name, { label, initial }]) => {
    const needed = control.get(label) ?? "";
    return Number(needed) > Number(configured.get(name) ?? initial) ? [[name, needed]] : [];
  });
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
  // With log_error_verbosity = verbose, the SQLSTATE precedes the message.
  const messages = [...tail.matchAll(/^.*(?:FATAL|PANIC): +(?:[0-9A-Z]{5}: )?(.*)/gm)].map(
    ([, message]) => message!,
  );
  const fatal = messages.findLast((each) => !each.includes("the database system is")) ?? "";
  const cause = lastInstallation()?.verdict?.filesError?.text;
  return cause !== undefined && fatal.endsWith("contains errors") ? cause : fatal;
}
