/*
 * Reads MariaDB's relay log, to find what a replica has acknowledged but not applied. The layout of events is that
 * of the "Replication Protocol" pages of MariaDB's manual.
 */
import type { Gtid } from "../gtids/mariadb-gtids.ts";
import { eventsOf, HEADER_BYTES, type RelayEvent } from "../host/relay-events.ts";

export interface RelayPosition {
  readonly file: string;
  readonly offset: number;
}

interface Transaction extends RelayPosition {
  readonly gtid: Gtid;
}

const EVENT = { query: 2, xid: 16, executeLoad: 18, xaPrepare: 38, gtid: 162, compressed: 165 };
/** The transaction is one statement, without a commit. */
const STANDALONE = 1;
const STATEMENTS = [EVENT.query, EVENT.executeLoad, EVENT.compressed];

function endsTransaction({ type, end }: RelayEvent, isStandalone: boolean): boolean {
  if (isStandalone) return STATEMENTS.includes(type);
  if (type === EVENT.xid || type === EVENT.xaPrepare) return true;
  return type === EVENT.query && /\0(COMMIT|ROLLBACK)(.{4})?$/s.test(end().toString("latin1"));
}

/**
 * Lists the complete transactions. A power loss can tear the last event, which was then never acknowledged. Throws if
 * transactions follow a torn event.
 */
function* transactionsOf(files: readonly string[]): Generator<Transaction> {
  let open: (Transaction & { readonly isStandalone: boolean }) | undefined;
  let torn: string | undefined;
  for (const file of files) {
    const events = eventsOf(file);
    try {
      let next = events.next();
      for (; !next.done; next = events.next()) {
        const { type, start, offset } = next.value;
        if (type === EVENT.gtid) {
          if (torn !== undefined) throw new Error(`the relay log is damaged at ${torn}`);
          const gtid = {
            server: start.readUInt32LE(5),
            sequence: start.readBigUInt64LE(HEADER_BYTES),
            domain: start.readUInt32LE(HEADER_BYTES + 8),
          };
          const isStandalone = (start[HEADER_BYTES + 12]! & STANDALONE) !== 0;
          open = { gtid, file, offset, isStandalone };
        } else if (open !== undefined && endsTransaction(next.value, open.isStandalone)) {
          yield open;
          open = undefined;
        }
      }
      if (next.value !== undefined) torn ??= `byte ${next.value} of ${file}`;
    } finally {
      events.return(undefined);
    }
  }
}

/** Finds the first complete transaction that is not applied. */
export function findUnapplied(
  files: readonly string[],
  isApplied: (gtid: Gtid) => boolean,
): RelayPosition | undefined {
  for (const { gtid, file, offset } of transactionsOf(files))
    if (!isApplied(gtid)) return { file, offset };
  return undefined;
}

/** The last complete transaction of each domain and server. Only as many of the newest files are read as it takes to find one. */
export function lastTransactions(files: readonly string[]): Gtid[] {
  for (let count = 1; ; count *= 2) {
    const last = new Map<string, Gtid>();
    for (const { gtid } of transactionsOf(files.slice(-count)))
      last.set(`${gtid.domain}-${gtid.server}`, gtid);
    if (last.size > 0 || count >= files.length) return [...last.values()];
  }
}
