import { pick } from "../safety/safety-faults.ts";
import { command, type Dba, type DbaContext } from "./dba-work.ts";
import { asRoot, openAsRoot, tryAsRoot, withMysql } from "./drilled-mysql.ts";

const PINNED = ["sync_binlog", "sync_relay_log", "innodb_flush_log_at_trx_commit"];

/** A statement may meet a monitor's repair, or wait for a replica that is reconnecting. */
function execute({ machine, room }: DbaContext, ...statements: string[]): Promise<unknown> {
  room.note(`  ${statements.join("; ")}`);
  return asRoot(machine.node, statements, 60_000);
}

export const MARIADB_DBA: Dba = {
  editExample: (example) => example,

  changes: {
    "schema-change": {
      on: "primary",
      weight: 6,
      async run(context) {
        const table = `shop.t${context.random.below(2 ** 31)}`;
        await execute(
          context,
          `CREATE TABLE ${table} (name VARCHAR(40) PRIMARY KEY)`,
          `INSERT INTO ${table} SELECT name FROM shop.written LIMIT 100`,
          `ALTER TABLE ${table} ADD note TEXT`,
          `DROP TABLE ${table}`,
        );
      },
    },
    "rotate-logs": {
      weight: 6,
      run: async (context) => void (await execute(context, "FLUSH LOCAL LOGS")),
    },
    "flush-privileges": {
      on: "primary",
      weight: 4,
      run: async (context) => void (await execute(context, "FLUSH PRIVILEGES")),
    },
    "unsafe-setting": {
      weight: 4,
      async run(context) {
        const name = pick(PINNED, context.random);
        await execute(context, `SET GLOBAL ${name} = 0`);
        await context.awaitNo(async () => {
          const rows = await tryAsRoot(context.machine.node, [`SELECT @@${name} AS value`]);
          return rows?.[0]?.["value"] === "1" ? undefined : `${name} is not restored`;
        });
      },
    },
    reinit: {
      on: "replica",
      weight: 1,
      async run(context) {
        await command(context, "resource", "reinit", "db", context.machine.name);
        await context.awaitRecovery();
      },
    },
  },

  conditions: {
    "open-snapshot": {
      weight: 1,
      async run({ machine }) {
        const session = await openAsRoot(machine.node);
        await session.query("START TRANSACTION WITH CONSISTENT SNAPSHOT");
        await session.query("SELECT count(*) FROM shop.written");
        return async () => session.close();
      },
    },
  },
};

export const MYSQL_DBA: Dba = { ...MARIADB_DBA, editExample: withMysql };
