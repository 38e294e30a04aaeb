import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import type { LabNode } from "../../../src/tools/lab/lab-node.ts";
import { tryKill } from "../../../src/tools/lab/process-tree.ts";
import { pick } from "../safety/safety-faults.ts";
import { command, type Dba, type DbaContext, deploy, type Undo } from "./dba-work.ts";
import { serverPids } from "./drilled-database.ts";
import { installedVersion, ownerPsql, POSTGRESQL, queryAsOwner } from "./drilled-postgresql.ts";

const TYPO = "wrok_mem = 8MB\n";
const ARCHIVE_HANGS = "/etc/postgresql/archive-hangs";
const ARCHIVE_FAILS = "/etc/postgresql/archive-fails";

/** The archive discards the WAL, since no drill restores from it. */
const ARCHIVING = {
  archive_mode: "on",
  archive_command: `while [ -e ${ARCHIVE_HANGS} ]; do sleep 1; done; [ ! -e ${ARCHIVE_FAILS} ]`,
};

const SETTINGS: Readonly<Record<string, readonly string[]>> = {
  default_transaction_isolation: ["serializable", "read committed"],
  hot_standby_feedback: ["on", "off"],
  idle_in_transaction_session_timeout: ["10min", "0"],
  lock_timeout: ["1s", "0"],
  max_wal_size: ["128MB", "512MB"],
  search_path: ["public", "public, pg_catalog"],
  statement_timeout: ["2s", "0"],
  wal_compression: ["on", "off"],
  wal_sender_timeout: ["5s", "60s"],
};

export const POSTGRESQL_DBA: Dba = {
  editExample: (example) =>
    example.replace("{ address:", `{ parameters: ${JSON.stringify(ARCHIVING)}, address:`),

  changes: {
    deploy: { run: async (context) => deployFiles(context, () => true) },
    "deploy-without-our-lines": {
      weight: 3,
      run: async (context) => deployFiles(context, (line) => !line.includes("paceline")),
    },
    "alter-system": {
      weight: 3,
      async run(context) {
        const [name, values] = pick(Object.entries(SETTINGS), context.random);
        const value = pick(values, context.random);
        await alterSystem(context, name, name === "search_path" ? value : `'${value}'`);
      },
    },
    "alter-standby-names": { run: (context) => weaken(context, "synchronous_standby_names", "") },
    "alter-synchronous-commit": {
      run: (context) =>
        weaken(context, "synchronous_commit", pick(["off", "local"], context.random)),
    },
    "edit-parameters": { run: (context) => editParameters(context, 0) },
    "edit-max-retained-wal": {
      async run(context) {
        const size = `${600 + context.random.below(400)}MB`;
        await command(context, "resource", "update", "db", `max-retained-wal=${size}`);
        await awaitSetting(context, "max_slot_wal_keep_size", size);
      },
    },
    "rolling-restart": {
      weight: 1,
      async run(context) {
        await editParameters(context, pick([0, 5], context.random));
        await context.awaitRecovery();
        await command(context, "resource", "restart", "db", "--rolling");
        await context.awaitRecovery();
      },
    },
  },

  conditions: {
    "failing-archive": { on: "primary", run: (context) => impairArchive(context, ARCHIVE_FAILS) },
    "hanging-archive": { on: "primary", run: (context) => impairArchive(context, ARCHIVE_HANGS) },
    "held-replay": { on: "replica", run: holdReplay },
    "paused-replay": {
      on: "replica",
      async run(context) {
        const { node } = context.machine;
        await execute(context, node, "select pg_wal_replay_pause()");
        return () => queryAsOwner(node, "select pg_wal_replay_resume()");
      },
    },
    "deployed-typo": { run: deployTypo },
    "locked-table": { on: "primary", run: (context) => hold(context, "lock table written") },
    "locked-catalog": {
      on: "primary",
      weight: 3,
      run: (context) =>
        hold(context, `lock table ${pick(["pg_authid", "pg_class"], context.random)}`),
    },
  },
};

/** Runs a statement as soon as the server accepts it. */
function execute({ awaitNo, room }: DbaContext, node: LabNode, sql: string): Promise<void> {
  room.note(`  ${node.name}: ${sql}`);
  return awaitNo(async () => {
    const psql = ownerPsql(node);
    if (psql === undefined) return `no server runs on ${node.name}`;
    const { code, stderr } = await node.exec("timeout", "10", ...psql, "-c", sql);
    return code === 0 ? undefined : `${node.name} does not run "${sql}": ${stderr}`;
  });
}

async function alterSystem(context: DbaContext, name: string, value: string): Promise<void> {
  await execute(context, context.machine.node, `alter system set ${name} = ${value}`);
  reload(context.machine.node);
}

/** Commits can be lost if the primary fails before the next monitor, so the DBA waits for the repair. */
async function weaken(context: DbaContext, name: string, value: string): Promise<void> {
  const { node } = context.machine;
  const since = new Date().toISOString();
  await alterSystem(context, name, `'${value}'`);
  const isRepaired = `select pg_conf_load_time() > '${since}' and current_setting('${name}') <> '${value}'
    and not exists (select from pg_file_settings where name = '${name}' and setting = '${value}' and applied)`;
  await context.awaitNo(async () =>
    (await queryAsOwner(node, isRepaired)) === "t" ? undefined : `${name} is not repaired`,
  );
}

/** Changes one setting that is reloaded. `moreConnections` needs a restart, on the replicas first. */
async function editParameters(context: DbaContext, moreConnections: number): Promise<void> {
  const { stdout } = await context.machine.node.paceline("config", "show");
  const connections = Number(/max_connections\W+(\d+)/.exec(stdout)?.[1] ?? 100) + moreConnections;
  const size = `${2 + context.random.below(60)}MB`;
  const parameters = { ...ARCHIVING, max_connections: connections, work_mem: size };
  await command(context, "resource", "update", "db", `parameters=${JSON.stringify(parameters)}`);
  await awaitSetting(context, "work_mem", size);
}

async function awaitSetting(context: DbaContext, name: string, value: string): Promise<void> {
  for (const { node } of context.room.machines) {
    await context.awaitNo(async () => {
      const actual = await queryAsOwner(node, `show ${name}`);
      return actual === value ? undefined : `${name} is "${actual}" on ${node.name}, not ${value}`;
    });
  }
}

function dataFile(node: LabNode, name: string): string {
  return node.host!.pathOf(`/var/lib/postgresql/${installedVersion()}/main/${name}`);
}

function configFile(node: LabNode, name: string): string {
  const packaged = node.host!.pathOf(`/etc/postgresql/${installedVersion()}/main/${name}`);
  return existsSync(packaged) ? packaged : dataFile(node, name);
}

/** The agent may move a data directory away at any time. */
function readIfThere(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

function reload(node: LabNode): void {
  const pid = Number.parseInt(readIfThere(dataFile(node, "postmaster.pid")), 10);
  if (serverPids(POSTGRESQL, node).includes(pid)) tryKill(pid, "SIGHUP");
}

function deployFiles(context: DbaContext, isKept: (line: string) => boolean): void {
  const { machine, random } = context;
  const additions = {
    "postgresql.conf": `checkpoint_timeout = ${30 + random.below(300)}s`,
    "pg_hba.conf": `host all reader 10.99.${random.below(256)}.0/24 scram-sha-256`,
  };
  for (const [name, addition] of Object.entries(additions).slice(0, 1 + random.below(2))) {
    const path = configFile(machine.node, name);
    const lines = readFileSync(path, "utf8").trimEnd().split("\n").filter(isKept);
    deploy(context, path, `${[...lines, addition].join("\n")}\n`);
  }
  reload(machine.node);
}

async function deployTypo(context: DbaContext): Promise<Undo> {
  const file = configFile(context.machine.node, "postgresql.conf");
  deploy(context, file, TYPO + readFileSync(file, "utf8"));
  reload(context.machine.node);
  // A copy or a rewind takes the file to other nodes, if it is in the data directory.
  return async () => {
    for (const { node } of context.room.machines) {
      const path = configFile(node, "postgresql.conf");
      const text = readIfThere(path);
      if (!text.includes(TYPO)) continue;
      deploy(context, path, text.replace(TYPO, ""));
      reload(node);
    }
  };
}

async function impairArchive(context: DbaContext, flag: string): Promise<Undo> {
  const { room, primary } = context;
  const flags = room.machines.map(({ node }) => node.host!.pathOf(flag));
  for (const path of flags) writeFileSync(path, "");
  await execute(context, primary.node, "select pg_switch_wal()");
  return async () => {
    if (!flags.some(existsSync)) return;
    for (const path of flags) rmSync(path);
    // Without a new segment, the archiver tries again only after a minute.
    await Promise.all(
      room.machines.map(({ node }) => queryAsOwner(node, "select pg_switch_wal()")),
    );
  };
}

/** A report on the replica holds a lock that the replay needs. */
async function holdReplay(context: DbaContext): Promise<Undo> {
  await alterSystem(context, "max_standby_streaming_delay", "-1");
  const release = await hold(context, "lock table written in access share mode");
  await execute(context, context.primary.node, "begin; lock table written; commit");
  return release;
}

/** Leaves a transaction open after a statement. */
async function hold({ room, machine, awaitNo }: DbaContext, sql: string): Promise<Undo> {
  const { node } = machine;
  room.note(`  ${node.name}: begin; ${sql}`);
  let release: Undo | undefined;
  await awaitNo(async () => {
    const psql = ownerPsql(node);
    if (psql === undefined) return `no server runs on ${node.name}`;
    const session = room.lab.spawn(node.namespace, "env", [...psql, "-qv", "ON_ERROR_STOP=1"]);
    // A fault may end the session first.
    const input = session.stdin!.on("error", () => undefined);
    input.write(`begin; set local lock_timeout = '10s'; ${sql}; select 'held';\n`);
    release = async () => input.end();
    return await new Promise((resolve) => {
      session.stdout!.once("data", () => resolve(undefined));
      session.once("exit", () => resolve(`${node.name} does not run "${sql}"`));
    });
  });
  return release!;
}
