import { execFileSync } from "node:child_process";
import { appendFileSync, chmodSync, readFileSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { POSTGRESQL_VERSION } from "../support/installed-servers.ts";
import { ADDRESS, asClient, type Database, DISK, onDisk } from "./database-lab.ts";

const PROGRAMS = `/usr/lib/postgresql/${POSTGRESQL_VERSION}/bin`;

const CONFIG = `listen_addresses = '*'
unix_socket_directories = '${DISK}/socket'
wal_keep_size = 64
`;
const ACCESS = `local all all trust
host all all 0.0.0.0/0 trust
host replication all 0.0.0.0/0 trust
`;

/** PostgreSQL under ocf:heartbeat:pgsql, replicating synchronously, as in the example of release 0.2. */
export const POSTGRESQL_SYNC: Database = {
  example: "../../test/databases/postgresql-stock.yaml",
  replace: [
    ["pgctl: /usr/lib/postgresql/15/bin/pg_ctl", `pgctl: ${PROGRAMS}/pg_ctl`],
    ["pgdata: /var/lib/postgresql/15/main", `pgdata: ${DISK}/data`],
    ["config: /etc/postgresql/15/main/postgresql.conf", `config: ${DISK}/data/postgresql.conf`],
    ["socketdir: /var/run/postgresql", `socketdir: ${DISK}/socket`],
    ["tmpdir: /var/lib/postgresql/tmp", `tmpdir: ${DISK}/tmp`],
  ],

  // The primary's monitor gives the replicas their scores.
  isCandidate: (attributes) => Number(attributes["master-db"]) > 0,

  async prepare(node, lab) {
    const data = onDisk(node, "data");
    // The server's user has to reach it.
    chmodSync(lab.directory, 0o711);
    execFileSync("install", ["-d", "-o", "postgres", onDisk(node, "socket")]);
    const [first] = lab.nodes;
    if (node !== first) {
      execFileSync("cp", ["-a", onDisk(first!, "data"), data]);
      return;
    }
    execFileSync("install", ["-d", "-o", "postgres", "-m", "700", data]);
    asOwner(`${PROGRAMS}/initdb`, "--auth=trust", "-D", data);
    appendFileSync(join(data, "postgresql.conf"), CONFIG);
    appendFileSync(join(data, "pg_hba.conf"), ACCESS);
  },

  /** As the agent's documentation says: its copy is made anew, and then its lock is removed. */
  async rejoin(node, primary) {
    const data = onDisk(node, "data");
    execFileSync("install", ["-d", "-o", "postgres", "-m", "700", `${data}.new`]);
    const from = ["-h", `10.77.0.${primary.index}`, "-U", "postgres"];
    const backup = ["pg_basebackup", ...from, "-D", `${data}.new`, "-X", "stream", "-c", "fast"];
    const { code, stderr } = await node.exec("runuser", "-u", "postgres", "--", ...backup);
    if (code !== 0) throw new Error(stderr);
    rmSync(data, { recursive: true, force: true });
    renameSync(`${data}.new`, data);
    rmSync(onDisk(node, "tmp/PGSQL.lock"), { force: true });
  },

  async write(lab, key) {
    const statements = [
      "create table if not exists kept (key text primary key)",
      `insert into kept values ('${key}') on conflict do nothing`,
      "select 'replicas ' || count(*) from pg_stat_replication where flush_lsn >= pg_current_wal_lsn()",
    ];
    const given = statements.flatMap((each) => ["-c", each]);
    const client = ["psql", "-h", ADDRESS, "-U", "postgres", "-At", ...given];
    return /replicas [1-9]/.test(await asClient(lab, "timeout", "10", ...client));
  },

  async keys(node) {
    const query = ["-At", "-c", "select key from kept"];
    const { stdout } = await node.exec("psql", "-h", "127.0.0.1", "-U", "postgres", ...query);
    return stdout.trim().split("\n");
  },

  async pid(node: LabNode) {
    return Number(readFileSync(onDisk(node, "data/postmaster.pid"), "utf8").split("\n")[0]);
  },
};

/** The same without waiting for a replica: a client has to ask whether one has it. */
export const POSTGRESQL_ASYNC: Database = {
  ...POSTGRESQL_SYNC,
  isCandidate: (attributes) => attributes["db-status"] === "HS:async",
  replace: [...POSTGRESQL_SYNC.replace, ["rep_mode: sync ", "rep_mode: async "]],
};

function asOwner(...command: string[]): void {
  execFileSync("runuser", ["-u", "postgres", "--", ...command], { cwd: "/", stdio: "ignore" });
}
