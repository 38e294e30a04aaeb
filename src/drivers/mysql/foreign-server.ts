/* A server that was started by hand or by the package's unit. */
import type { PrimaryState, ServerState } from "../../replication/replication-steps.ts";
import { openLocal } from "./agent-account.ts";
import { FIRST_TIMELINE, GTID_ENGINE } from "./gtid-position.ts";
import { readHistories } from "./local-server.ts";
import { amendLabel, ownLabel } from "./mysql-copy-label.ts";
import type { MysqlHost } from "./mysql-host.ts";
import { isInForce } from "./pinned-settings.ts";
import { pathsOf, readOptions } from "./server-options.ts";

export const LONE_PRIMARY: PrimaryState = {
  state: "primary",
  position: GTID_ENGINE.startOf(FIRST_TIMELINE),
  hasCurrentReplica: false,
  isStreaming: false,
  acceptsReplicas: false,
  acknowledged: [],
};

/** A copy that may have been written to is held for an operator's choice. Any other only needs a restart. */
export async function observeForeignServer(host: MysqlHost): Promise<ServerState> {
  // A job may run a server of its own.
  if (host.files.livePid("job") !== undefined || !host.hasForeignServer()) return { state: "down" };
  const label = ownLabel(host);
  if (label === undefined || (!label.isForked && (await isUnchanged(host))))
    return { state: "unmanaged" };
  amendLabel(host, { isForked: true });
  return LONE_PRIMARY;
}

async function isUnchanged(host: MysqlHost): Promise<boolean> {
  const { dialect } = host;
  try {
    const session = await openLocal(host, pathsOf(host, await readOptions(host, {})).socket);
    try {
      const [settings = {}] = await session.query(
        "SELECT @@global.log_bin AS log_bin, @@global.read_only AS read_only",
      );
      const { applied, origin } = await readHistories(session, dialect);
      const isGuarded = isInForce({ log_bin: 1, read_only: 1 }, settings);
      return isGuarded && !dialect.gtids.hasStandbyWrites(applied, origin);
    } finally {
      session.quit();
    }
  } catch (error) {
    // It accepts no clients yet.
    return ["ENOENT", "ECONNREFUSED"].includes((error as NodeJS.ErrnoException).code ?? "");
  }
}
