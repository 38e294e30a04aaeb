/* The steps that change the local server, or ask another. */
import type { Millis } from "../../core/units.ts";
import type { RedisServerSteps } from "../../replication/redis/redis-steps.ts";
import type { Driven } from "../common/agent-calls.ts";
import { holdsWithin } from "../common/driver-attempts.ts";
import { parseInfo } from "./redis-observation.ts";
import type { RedisObserver } from "./redis-observer.ts";
import { bytesOf, type Command, REPLY_MS, RedisSession } from "./redis-session.ts";

/** Nothing listens on port 0. Unlike REPLICAOF NO ONE, this keeps the server read-only and keeps its position. */
const DETACH: Command = ["REPLICAOF", "127.0.0.1", "0"];
const REMOTE_MS: Millis = 1_000;

/** `remote` is the session with another node's server. */
export function commandSteps(
  server: RedisObserver,
  remote: RedisSession,
): Driven<RedisServerSteps> {
  const { host } = server;
  const set = (name: string, value: string | Buffer): Command => ["CONFIG", "SET", name, value];
  return {
    observe: (timeoutMs) => server.observe(timeoutMs),
    launch: () => host.launch(),
    exitReason: () => host.files.lines("errors").findLast(Boolean),
    async abandon() {
      await server.run(["SHUTDOWN", "NOSAVE"]);
    },
    detach: (user) => server.run(DETACH, ...(user === undefined ? [] : [set("masteruser", user)])),
    attach: (address, user) =>
      server.run(
        DETACH,
        set("masterauth", bytesOf(host.passwords()[0] || "none")),
        set("masteruser", user),
        ["REPLICAOF", address, String(server.facts.server.port)],
      ),
    offsetOn: (address) =>
      remote
        .send(
          { host: address, port: server.facts.server.port },
          server.logins,
          [["INFO", "replication"]],
          REMOTE_MS,
        )
        .then(
          ([info]) => Number(parseInfo(info).get("master_repl_offset")),
          () => undefined,
        ),
    promote: async () =>
      (await server.run(["REPLICAOF", "NO", "ONE"])) && (await createBacklog(server)),
    grant(users) {
      const [password] = host.passwords();
      const rules = ["reset", "on", password ? bytesOf(`>${password}`) : "nopass"];
      const rights = ["+psync", "+replconf", "+ping"];
      return server.run(
        ...users.map((user): Command => ["ACL", "SETUSER", user, ...rules, ...rights]),
      );
    },
    revoke: (users) => server.run(["ACL", "DELUSER", ...users]),
    pauseWrites: (ms) => server.run(["CLIENT", "PAUSE", String(ms), "WRITE"]),
    closeClients: () => server.run(["CLIENT", "KILL", "TYPE", "normal"], ["CLIENT", "UNPAUSE"]),
  };
}

/** A server without a backlog changes its replication ID at the first request for a copy. This makes that request. */
async function createBacklog(server: RedisObserver): Promise<boolean> {
  const hasBacklog = async (): Promise<boolean> => {
    const seen = await server.observe();
    return seen.state === "up" && seen.hasBacklog;
  };
  if (await hasBacklog()) return true;
  const session = new RedisSession();
  session.send({ path: server.host.socket() }, server.logins, [["SYNC"]]).catch(() => undefined);
  try {
    return await holdsWithin(REPLY_MS, hasBacklog);
  } finally {
    session.close();
  }
}
