import { createHash } from "node:crypto";
import type { CopyId } from "../../replication/database-record.ts";
import type { Confirmers } from "../../replication/member-choice.ts";
import type { Peer } from "../../replication/replica-group.ts";
import type { PostgresqlHost } from "./postgresql-host.ts";

export const DROP_IDLE_SLOTS =
  "SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE starts_with(slot_name, 'paceline_') AND NOT active";

/** A slot's name allows only lower-case letters, digits and underscores. */
export function slotOf(node: string): string {
  if (/^[a-z0-9]{1,39}$/.test(node)) return `paceline_${node}`;
  return `paceline__${createHash("sha256").update(`${node}\n`).digest("hex").slice(0, 16)}`;
}

/** PostgreSQL keeps 63 bytes of an application name. */
export function applicationOf(copy: CopyId): string {
  return copy.slice(-63);
}

/** The value of synchronous_standby_names. */
export function standbyNames(confirmers: Confirmers): string {
  if (confirmers === "alone") return "";
  // No replica has this name.
  if (confirmers.length === 0) return "paceline_nobody";
  return `ANY 1 (${confirmers.map((each) => `"${applicationOf(each)}"`).join(",")})`;
}

export function connectionTo({ files }: PostgresqlHost, { addresses, port }: Peer): string {
  return (
    `host=${addresses.join(",")} port=${port} user=paceline passfile=${files.path("pgpass")} connect_timeout=2` +
    " keepalives_idle=5 keepalives_interval=2 tcp_user_timeout=10000"
  );
}
