/* Connections to the servers of other nodes. */

import { setTimeout as sleep } from "node:timers/promises";
import { errorText } from "../../../core/error-text.ts";
import type { Millis } from "../../../core/units.ts";
import { type AgentMessage, agentMessage } from "../../../model/agents/agent-message.ts";
import type { Peer } from "../../../replication/replica-group.ts";
import { readFileSync } from "../../common/as-owner.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { errorNumber, KeptSession, SqlSession } from "../sql/mysql-sql-session.ts";
import { neutralSettings } from "./agent-account.ts";
import { replicationPassword, SHARED_USER, tlsMode } from "./replication-accounts.ts";

export type PeerAddress = Pick<Peer, "name" | "addresses" | "port">;

/** Tries the addresses in order. */
export async function openPeer(
  host: MysqlHost,
  { addresses, port }: PeerAddress,
): Promise<SqlSession> {
  const mode = tlsMode(host);
  const authority = host.parameter("replication_ca_file");
  const isVerified = mode.startsWith("verify-");
  const ssl = {
    rejectUnauthorized: isVerified,
    ...(isVerified && authority && { ca: host.owner.act(() => readFileSync(authority)) }),
  };
  const setup = [`SET SESSION ${neutralSettings(host)}`];
  let failure: unknown = new Error("its address is not known");
  for (const address of addresses) {
    const login = {
      host: address,
      port: Number(port),
      user: SHARED_USER,
      password: replicationPassword(host),
    };
    try {
      return await SqlSession.open({ ...login, ssl }, setup).catch(
        (error: NodeJS.ErrnoException) => {
          if (mode !== "prefer" || error.code !== "HANDSHAKE_NO_SSL_SUPPORT") throw error;
          return SqlSession.open(login, setup);
        },
      );
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** The server's limits: of all connections, of threads, and of one account's connections. */
const OUT_OF_CONNECTIONS = [1040, 1135, 1203, 1226];
/** The client library's handshake has failed, or the server requires TLS. */
const TLS_ERRORS = [2026, 3159];
const REMEDIES: Readonly<Record<number, string>> = {
  1045: "if this lasts, check replication-tls and require_secure_transport, and leave the accounts of paceline to the agent",
  1129: "raise max_connect_errors there, and empty its host cache with `mysqladmin flush-hosts`",
};

export function isOutOfConnections(errno: number): boolean {
  return OUT_OF_CONNECTIONS.includes(errno);
}

/** The texts of errors follow `lc_messages`, so only their numbers and codes count. */
export function connectionProblem(
  { name }: Pick<PeerAddress, "name">,
  error: unknown,
  errno = errorNumber(error),
): AgentMessage {
  const text = `the server on ${name} cannot be queried: ${errorText(error)}`;
  if (isOutOfConnections(errno))
    return agentMessage(
      "SOURCE_OUT_OF_CONNECTIONS",
      text,
      "end idle sessions there, or raise max_connections in `parameters`; the replica then connects by itself",
    );
  const { code = "" } = error as NodeJS.ErrnoException;
  const remedy =
    TLS_ERRORS.includes(errno) || /SSL|TLS|CERT/.test(code)
      ? "check the certificate there, replication-tls and replication-ca-file"
      : "check bind_address, the firewall and reverse DNS (skip_name_resolve) there";
  return agentMessage("SOURCE_UNREACHABLE", text, REMEDIES[errno] ?? remedy);
}

const PRIVILEGE_MISSING = 1227;

export interface Answer<Value> {
  readonly value: Value;
  /** When the question was asked. */
  readonly at: number;
}

/** Asks one peer in every monitor. A slow answer is used by a later monitor, so a lost peer delays none. */
export class PeerPoll<Value> {
  answer: Answer<Value> | undefined;
  error: unknown;
  readonly #session = new KeptSession();
  #key = "";
  #pending: Promise<void> | undefined;

  /** `context` voids earlier answers when it changes. */
  async ask(
    host: MysqlHost,
    peer: PeerAddress,
    { context, waitMs }: { readonly context: string; readonly waitMs: Millis },
    read: (session: SqlSession) => Promise<Value>,
  ): Promise<void> {
    const tls = [tlsMode(host), host.parameter("replication_ca_file")];
    const key = [context, peer.addresses, peer.port, ...tls].join(" ");
    if (key !== this.#key) this.#forget(key);
    if (this.#pending !== undefined) return;
    const at = performance.now();
    const pending = this.#session
      .get(key, () => openPeer(host, peer))
      .then(read)
      .then(
        (value) => ({ answer: { value, at }, error: undefined }),
        (error: unknown) => ({ error }),
      )
      .then((result) => {
        if (this.#pending !== pending) return;
        Object.assign(this, result);
        // A session keeps the global privileges of its login, which may have come just before the GRANT.
        if (errorNumber(result.error ?? {}) === PRIVILEGE_MISSING) this.#session.close();
        this.#pending = undefined;
      });
    this.#pending = pending;
    await Promise.race([pending, sleep(waitMs, undefined, { ref: false })]);
  }

  /** The last answer, unless it is older than this. */
  within(ageMs: Millis): Value | undefined {
    const { answer } = this;
    return answer !== undefined && performance.now() - answer.at < ageMs ? answer.value : undefined;
  }

  #forget(key: string): void {
    this.#key = key;
    this.answer = undefined;
    this.error = undefined;
    this.#pending = undefined;
  }
}
