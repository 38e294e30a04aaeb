import type { Random } from "../../../src/core/random.ts";
import type { DrillKind } from "../drill-kinds.ts";
import { type DatabaseFault, describeDatabaseFault, drawFaults } from "./database-faults.ts";
import { type Dba, type DbaEvent, describeDbaEvent, drawWork } from "./dba-work.ts";
import { MARIADB_DBA, MYSQL_DBA } from "./mysql-dba.ts";
import { POSTGRESQL_DBA } from "./postgresql-dba.ts";
import { REDIS_DBA } from "./redis-dba.ts";

export interface DatabaseRound {
  readonly work: readonly DbaEvent[];
  readonly faults: readonly DatabaseFault[];
}

export function dbaOf({ database }: DrillKind): Dba {
  return { postgresql: POSTGRESQL_DBA, redis: REDIS_DBA, mariadb: MARIADB_DBA, mysql: MYSQL_DBA }[
    database!
  ];
}

export function drawDatabaseRound(kind: DrillKind, random: Random): DatabaseRound {
  const isMysql = kind.database === "mariadb" || kind.database === "mysql";
  return { work: drawWork(dbaOf(kind), random), faults: drawFaults(random, isMysql) };
}

export function describeDatabaseRound({ work, faults }: DatabaseRound): string {
  return `${work.map(describeDbaEvent).join(", ")}; ${faults.map(describeDatabaseFault).join(", ")}`;
}
