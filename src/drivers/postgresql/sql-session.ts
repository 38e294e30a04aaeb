import { connect, Socket } from "node:net";
import pg from "pg";
import type { Millis } from "../../core/units.ts";
import {
  type PostgresqlHost,
  type Postmaster,
  QUERY_MS,
  type Rows,
  SESSION_OPTIONS,
} from "./postgresql-host.ts";

/** Every value stays text, as in psql. */
const AS_TEXT = { getTypeParser: () => (text: string) => text } as pg.CustomTypesConfig;

const GSSENC_REQUEST = Buffer.from([0, 0, 0, 8, 4, 210, 22, 48]);

/** A promotion needs a new login, so an old session must not hide for long that logins are refused. */
const RENEWAL_MS: Millis = 10_000;
const RENEWAL_WAIT_MS: Millis = 1_000;
const TOO_MANY_CONNECTIONS = "53300";

interface Connection {
  readonly client: pg.Client;
  readonly socket: Socket;
}

/** The driver's connection to the local server. It outlasts calls, and so works while the server is too busy for a new one. */
export class SqlSession {
  #connection: Connection | undefined;
  /** The server process and its role. */
  #peer = "";
  #renewAt = 0;

  /** Makes the next query test a new login. */
  expire(): void {
    this.#renewAt = 0;
  }

  /** Runs each statement in its own transaction, and returns the rows of all. A timeout disconnects. */
  async query(
    host: PostgresqlHost,
    statements: readonly string[],
    timeoutMs: Millis = QUERY_MS,
  ): Promise<Rows> {
    host.call.guard();
    const server = host.postmaster();
    if (server === undefined) throw new Error("the server is not running");
    const isStandby = host.dataHas("standby.signal");
    const peer = `${server.pid} ${isStandby}`;
    // A smart shutdown waits for every session.
    if (this.#peer !== peer || server.status === "stopping") this.#replace(undefined);
    this.#peer = peer;
    if (this.#connection !== undefined) await knock(server);
    if (this.#connection?.socket.destroyed) this.#replace(undefined);
    if (this.#connection === undefined || performance.now() >= this.#renewAt)
      await this.#renew(host, server, isStandby);
    // libpq also knows the owner's password file, certificates and abstract sockets.
    if (this.#connection === undefined)
      return await host.psql(localTarget(server, isStandby), statements, timeoutMs);
    const { client, socket } = this.#connection;
    return await orDisconnect(socket, timeoutMs, runEach(client, statements));
  }

  /**
   * Leaves no connection if the login is refused. A replication connection also accepts SQL, and does not count
   * against max_connections. A primary prefers an ordinary one, which does not appear in pg_stat_replication.
   */
  async #renew(host: PostgresqlHost, server: Postmaster, isStandby: boolean): Promise<void> {
    if (server.host.startsWith("@")) return;
    this.#renewAt = performance.now() + RENEWAL_MS;
    const isOpen = this.#connection !== undefined;
    for (const isReplication of isStandby ? [true] : [false, true]) {
      try {
        return this.#replace(
          await logIn(host, server, isReplication, isOpen ? RENEWAL_WAIT_MS : QUERY_MS),
        );
      } catch (error) {
        const isLate = error instanceof NoAnswer;
        if (isOpen && (isLate || (error as pg.DatabaseError).code === TOO_MANY_CONNECTIONS)) return;
        if (isLate) throw error;
      }
    }
    this.#replace(undefined);
  }

  #replace(next: Connection | undefined): void {
    this.#connection?.socket.destroy();
    this.#connection = next;
  }
}

class NoAnswer extends Error {}

/** Closes the socket if the work fails or is late. */
async function orDisconnect<Result>(
  socket: Socket,
  timeoutMs: Millis,
  work: Promise<Result>,
): Promise<Result> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () => reject(new NoAnswer(`no answer within ${timeoutMs / 1_000} s`)),
      timeoutMs,
    );
  });
  try {
    return await Promise.race([work, late]);
  } catch (error) {
    socket.destroy();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

async function logIn(
  { owner }: PostgresqlHost,
  server: Postmaster,
  isReplication: boolean,
  timeoutMs: Millis,
): Promise<Connection> {
  const socket = new Socket();
  const client = new pg.Client({
    host: server.host,
    port: Number(server.port),
    user: owner.account.name,
    database: "postgres",
    application_name: "paceline",
    options: SESSION_OPTIONS,
    password: () => Promise.reject(new Error("the server asks for a password")),
    stream: () => socket,
    types: AS_TEXT,
    ...(isReplication && { replication: "database" }),
  });
  client.on("error", () => socket.destroy());
  // Peer authentication sees the effective user at the time of connect(2).
  await orDisconnect(
    socket,
    timeoutMs,
    owner.act(() => client.connect()),
  );
  return { client, socket };
}

export function localTarget({ host, port }: Postmaster, isReplication: boolean): string {
  return `host='${host.replace(/['\\]/g, "\\$&")}' port=${port}${isReplication ? " replication=database" : ""}`;
}

async function runEach(client: pg.Client, statements: readonly string[]): Promise<Rows> {
  const rows: string[][] = [];
  for (const text of statements) {
    const result = await client.query<(string | null)[]>({ text, rowMode: "array" });
    rows.push(...result.rows.map((row) => row.map((value) => value ?? "")));
  }
  return rows;
}

/**
 * An open session survives a hung postmaster, but clients do not. The answer to a GSSENCRequest needs no slot or
 * lock. It also proves that the postmaster has passed an earlier SIGHUP on to all of its processes.
 */
function knock({ host, port }: Postmaster): Promise<void> {
  const socket = host.startsWith("/")
    ? connect(`${host}/.s.PGSQL.${port}`)
    : connect(Number(port), host);
  socket.write(GSSENC_REQUEST);
  const answered = new Promise<void>((resolve, reject) => {
    socket
      .on("error", reject)
      .on("close", () => reject(new Error("the server accepts no connections")));
    socket.on("data", (answer: Buffer) => {
      if (/^[GN]/.test(answer.toString())) resolve();
      socket.destroy();
    });
  });
  return orDisconnect(socket, QUERY_MS, answered);
}
