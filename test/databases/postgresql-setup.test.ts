import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { POSTGRESQL_VERSION } from "../support/installed-servers.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  CREATE,
  DATA,
  DEBIAN_PROGRAMS,
  onHost,
  PostgresqlLab,
  pathOn,
  serverLog,
  serverPid,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const AS_OWNER = "runuser -u postgres --";
const CONFIG = `/etc/postgresql/${POSTGRESQL_VERSION}/main`;
const CATALOGUE = `/usr/share/locale/de/LC_MESSAGES/postgres-${POSTGRESQL_VERSION}.mo`;

/** Replaces the definition with one that also has the database `second`. */
async function defineSecond(node: LabNode, original: string, ...settings: string[]): Promise<void> {
  const file = `${node.directory}/two.yaml`;
  const entry = `  second: { postgresql: { ${["address: 10.77.0.101/24", ...settings].join(", ")} } }`;
  writeFileSync(file, original.replace(/^resources:/m, `resources:\n${entry}`));
  await node.paceline("config", "apply", file, "--yes");
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS))("PostgreSQL", { timeout: TEST_MS }, () => {
  test("creates no database beside one that has no configuration, and admits a second only with its own directory", async () => {
    const db = new PostgresqlLab();
    const holder = db.nodes[2]!;
    const old = "/var/lib/postgresql/old/sales";
    await succeed(onHost(holder, `${AS_OWNER} ${DEBIAN_PROGRAMS}/initdb -N ${old}`));
    db.start();
    await db.problem(holder, "DATA_ELSEWHERE");
    await db.problem(holder, old);
    expect(db.nodes.filter((node) => existsSync(pathOn(node, DATA)))).toEqual([]);
    await succeed(
      onHost(holder, `${AS_OWNER} mkdir ${DATA.replace("/main", "")} && mv ${old} ${DATA}`),
    );
    const primary = await db.verify("first");
    expect(primary.name).toBe(holder.name);

    const pids = db.nodes.map(serverPid);
    const original = readFileSync(primary.configFile, "utf8");
    await defineSecond(primary, original);
    await db.problem(primary, "belongs to the resource db-server");
    const own = ["data-directory: /var/lib/postgresql/second/data", "parameters: { port: 5433 }"];
    await defineSecond(primary, original, ...own);
    await succeed(primary.paceline("resource", "cleanup", "second"));
    await db.until("both databases have two replicas", async () => {
      const rows = (await primary.report())?.resources ?? [];
      return rows.filter(({ replication }) => replication?.state === "following").length === 4;
    });
    await db.write(primary, "second");
    expect(db.nodes.map(serverPid)).toEqual(pids);
    expect(db.nodes.flatMap((node) => setAside(node, "replaced"))).toEqual([]);
  });

  test("leaves the database of a stopped resource to it", async () => {
    const db = new PostgresqlLab();
    db.start();
    const primary = await db.verify("first");
    await succeed(primary.paceline("resource", "stop", "db", "--wait"));
    await defineSecond(primary, readFileSync(primary.configFile, "utf8"));
    await db.problem(primary, "belongs to the resource db-server");
  });

  test("adopts the directory that an included file names", async () => {
    const db = new PostgresqlLab();
    const holder = db.nodes[0]!;
    const moved = "/var/lib/postgresql/volume/data";
    const setting = `echo "data_directory = '${moved}'" >${CONFIG}/conf.d/volume.conf`;
    const create = `${CREATE} && ${AS_OWNER} ${DEBIAN_PROGRAMS}/initdb -N ${moved}`;
    await succeed(onHost(holder, `${create} && ${setting} && chmod 644 ${CONFIG}/conf.d/*`));
    db.start();
    await db.until("the server runs", () => sql(holder, "select 1"));
    expect(await sql(holder, "show data_directory")).toBe(moved);
  });

  test.skipIf(lacks(CATALOGUE, "/usr/share/i18n/locales/de_DE"))(
    "replaces a replica that cannot start, although its messages are German",
    async () => {
      const db = new PostgresqlLab("parameters: { lc_messages: de_DE.UTF-8 }");
      const locales = `${db.lab.directory}/locales`;
      const build = `mkdir ${locales} && cp -a /usr/lib/locale/C.utf8 ${locales} && localedef -i de_DE -f UTF-8 ${locales}/de_DE.utf8`;
      await succeed(onHost(db.nodes[0]!, build));
      for (const node of db.nodes) node.host!.mount(locales, "/usr/lib/locale");
      db.start();
      const [replica] = db.others(await db.verify("first"));
      await db.until(
        "the replica has the parameter",
        async () => (await sql(replica, "show lc_messages")) === "de_DE.UTF-8",
      );
      await replica.stop();
      expect(serverLog(replica)).toContain("Datenbanksystem ist heruntergefahren");
      // The server refuses to start with a later timeline that has left its own before the last checkpoint.
      const wal = pathOn(replica, `${DATA}/pg_wal`);
      const history = `${readFileSync(`${wal}/00000002.history`, "utf8")}2\t0/1FFFFF0\n`;
      writeFileSync(`${wal}/00000003.history`, history);
      chmodSync(`${wal}/00000003.history`, 0o644);
      replica.start();
      await db.verify("second");
      expect(setAside(replica, "replaced")).toHaveLength(1);
    },
  );
});
