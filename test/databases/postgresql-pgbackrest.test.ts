/* The page on backups, as it is written, with pgBackRest. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { LabNode } from "../../src/tools/lab/lab-node.ts";
import { commandLines, fenced } from "../support/manual-blocks.ts";
import { lacks, NAMESPACES } from "../support/prerequisites.ts";
import {
  addRows,
  applyDefinition,
  archived,
  asOwner,
  BACKUPS_PAGE,
  expectRows,
  HOME,
  historyShows,
  outrun,
  PGBACKREST,
  SHARED,
  startDebian,
  withSharedDirectory,
} from "./postgresql-archive.ts";
import {
  DATA,
  DEBIAN_PROGRAMS,
  onHost,
  PostgresqlLab,
  serverLog,
  setAside,
  sql,
  succeed,
  TEST_MS,
} from "./postgresql-lab.ts";

const PAGE = BACKUPS_PAGE.replaceAll("/mnt/backups", SHARED);
const [BACK_UP, STOP, RESTORE, RESTORE_PLAIN, CHOOSE] = fenced(PAGE, "sh").map((block) =>
  commandLines(`\`\`\`sh\n${block}\`\`\``),
) as [string[], string[], string[], string[], string[]];

async function follow(node: LabNode, lines: readonly string[]): Promise<void> {
  for (const line of lines) {
    const [program, ...words] = line.split(" ");
    await succeed(program === "paceline" ? node.paceline(...words) : onHost(node, line));
  }
}

/** A database with the page's settings, 100 rows and a backup. */
async function backedUp() {
  const settings = fenced(PAGE, "yaml")[0]!
    .split("\n")
    .filter((line) => /^ +(parameters|\w+-command):/.test(line))
    .map((line) => line.trim());
  const db = withSharedDirectory(new PostgresqlLab(...settings, "max-retained-wal: 32MB"));
  const paths = `log-level-file=off\nlock-path=${HOME}/locks\ncompress-type=lz4`;
  const config = fenced(PAGE, "ini")[0]!.replace("[global]", `[global]\n${paths}`);
  for (const node of db.nodes) node.host!.replaceProgram("/etc/pgbackrest.conf", config);
  const primary = await startDebian(db);
  await addRows(primary, 100);
  await follow(primary, BACK_UP);
  return { db, primary };
}

async function restoreAsWritten(db: PostgresqlLab, lines: readonly string[]): Promise<void> {
  const node = db.nodes[0]!;
  for (const each of db.nodes) await asOwner(each, `rm -rf ${DATA}.old`);
  for (const each of db.nodes) await follow(each, STOP);
  await follow(node, [...lines, ...CHOOSE]);
}

async function labelOf(node: LabNode): Promise<string> {
  return (await onHost(node, `cat ${DATA}/backup_label.old`)).stdout;
}

describe.skipIf(lacks(NAMESPACES, DEBIAN_PROGRAMS, PGBACKREST))(
  "pgBackRest",
  { timeout: TEST_MS },
  () => {
    test("restores all of the archive, or up to a time", async () => {
      const { db, primary } = await backedUp();
      await asOwner(primary, `pg_basebackup -c fast -D ${SHARED}/base`);
      await addRows(primary, 20);
      // pgBackRest compares whole seconds, and needs a backup that ended before the target.
      await sql(primary, "select pg_sleep_until(date_trunc('second', now()) + '1 second')");
      const time = await sql(primary, "select clock_timestamp()");
      await addRows(primary, 3);
      await archived(db, primary);
      await restoreAsWritten(db, RESTORE);
      await addRows(await expectRows(db, "first", 123), 4_000);
      await archived(db, primary);
      await restoreAsWritten(db, RESTORE_PLAIN);
      await archived(db, await expectRows(db, "first", 4_123));

      await asOwner(primary, "pgbackrest --stanza=db backup");
      await restoreAsWritten(db, [`${RESTORE[0]} --type=time --target='${time}'`]);
      await archived(db, await expectRows(db, "last", 120));
      await historyShows(db, primary, /has reached its target \(recovery_target_time/);
      await historyShows(db, primary, /copy_command has failed.*that the primary has left/);
      await asOwner(primary, "pgbackrest --stanza=db check");
    });

    test("restores in place, and replaces no data that other nodes still have", async () => {
      const { db, primary } = await backedUp();
      await addRows(primary, 20);
      await archived(db, primary);
      await addRows(primary, 3);
      const target = "--delta --type=immediate --target-action=promote";
      await follow(primary, [STOP[0]!, `${RESTORE[0]} ${target}`, CHOOSE[0]!]);
      const successor = await expectRows(db, "first", 123);
      expect(successor).not.toBe(primary);
      await historyShows(db, primary, /replaced a backup that was never started/);

      await archived(db, successor);
      for (const node of db.others(primary)) await follow(node, STOP);
      await follow(primary, [`${RESTORE[0]} --delta --type=standby`, ...CHOOSE]);
      await archived(db, await expectRows(db, "second", 123));
    });

    test("lets a replica catch up from the archive, and makes its copies", async () => {
      const { db, primary } = await backedUp();
      const [replica] = db.others(primary);
      // Before the first backup, the command had to fail.
      expect(await labelOf(replica)).toContain("pg_basebackup");
      await historyShows(db, primary, /copy_command has failed.*backup.info/);
      await outrun(db, primary, replica, () => addRows(primary, 20));
      await succeed(replica.paceline("node", "online", replica.name));
      await expectRows(db, "second", 120);
      expect(serverLog(replica)).toContain("from archive");
      expect(setAside(replica, "replaced")).toHaveLength(1);

      await succeed(replica.paceline("resource", "reinit", "db", replica.name));
      await expectRows(db, "third", 120);
      expect(await labelOf(replica)).toContain("pgBackRest");

      const text = readFileSync(primary.configFile, "utf8");
      await applyDefinition(primary, text.replace(/archive-get %f/, "archive-get missing"));
      await succeed(replica.paceline("resource", "reinit", "db", replica.name));
      await historyShows(db, primary, /its last copy could not catch up/);
      await expectRows(db, "fourth", 120);
    });
  },
);
