import type { DatabaseRecord } from "../../replication/database-record.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";

/** Only the data that begins a generation may replay an archive. */
export function needsRecovery(host: PostgresqlHost, record: DatabaseRecord): boolean {
  return record.timeline === 0 && host.dataHas("recovery.signal");
}
