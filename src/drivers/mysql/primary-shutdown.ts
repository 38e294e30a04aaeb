/* The planned end of a primary. Without the mark `quiesced`, the agent ends it with SIGKILL. */
import type { Position } from "../../replication/database-engine.ts";
import { holdsWithin } from "../common/driver-attempts.ts";
import { readText } from "../common/runtime-files.ts";
import type { MysqlHost } from "./mysql-host.ts";
import { POLL_MS, type ServerObserver } from "./mysql-server-observer.ts";
import { lastLaunch } from "./server-launch.ts";

const CATCH_UP_MS = 3_000;

/** Throws if commits wait, or if a write does not end within the session's lock_wait_timeout. */
export async function quiesce(server: ServerObserver): Promise<void> {
  const { host, dialect, resident } = server;
  await server.sql(`SET GLOBAL ${dialect.readOnlyDefault} = 1, GLOBAL event_scheduler = 0`);
  await server.sql(`SET GLOBAL ${dialect.strictestReadOnly} = 1`);
  const { logged } = await server.histories();
  await holdsWithin(CATCH_UP_MS, async () => {
    await resident.replicas.ask(server, POLL_MS);
    return resident.replicas
      .streaming()
      .every(({ received }) => dialect.gtids.reaches(received, logged));
  });
  // The successor need not wait until the buffer pool is written. The next start recovers it from the redo log.
  await server.sql("SET GLOBAL innodb_fast_shutdown = 2");
  host.remember("final-history", logged);
  host.files.remember("quiesced");
}

/** The GTIDs that MariaDB saves at a clean shutdown. */
export function savedState(host: MysqlHost, binlog = lastLaunch(host)?.binlog): string | undefined {
  return binlog && readText(`${binlog}.state`);
}

/** On MariaDB, privileged sessions can commit until the shutdown. */
export function finalPosition(host: MysqlHost): Position | undefined {
  const { gtids, name } = host.dialect;
  const quiesced = host.recall<string>("final-history");
  const history = name === "MariaDB" ? savedState(host) : quiesced;
  if (quiesced === undefined || !history || !gtids.reaches(history, quiesced)) return undefined;
  return gtids.positionOf(history);
}
