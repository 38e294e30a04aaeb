/*
 * A node asks for a copy by holding a lock on the primary, which also makes copies take turns. Neither engine can
 * finish a copy while commits wait, and those may be waiting for this very copy. A second lock tells the primary so.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Millis } from "../../../core/units.ts";
import { connectionProblem, openPeer, type PeerAddress } from "../accounts/peer-sessions.ts";
import { timelineOf } from "../gtids/gtid-position.ts";
import type { MysqlHost } from "../host/mysql-host.ts";
import { LOCK, readSemiSync } from "../observation/primary-facts.ts";
import { readSource, type SourceView } from "../replica/source-view.ts";
import { literal, type Row, readGlobals, type SqlSession } from "../sql/mysql-sql-session.ts";

const STALL_MS: Millis = 5_000;
const QUERY_MS: Millis = 20_000;
const SCAN_MS: Millis = 120_000;

export class CopyRequest {
  readonly name: string;
  readonly source: SourceView;
  /** Aborts when the primary is lost. */
  readonly signal: AbortSignal;
  readonly #session: SqlSession;
  readonly #ending = new AbortController();
  #progress = { bytes: 0, percent: -1, at: performance.now() };
  #isBlocked = false;

  private constructor(name: string, session: SqlSession, source: SourceView) {
    this.name = name;
    this.#session = session;
    this.source = source;
    this.signal = this.#ending.signal;
  }

  static async open(host: MysqlHost, peer: PeerAddress, timeline: number): Promise<CopyRequest> {
    const session = await openPeer(host, peer).catch((error: unknown) => {
      throw new Error(connectionProblem(peer, error));
    });
    try {
      // The locks of a node that has lost power must end soon.
      await session.query("SET SESSION wait_timeout = 15");
      const source = await readSource(host, session);
      if (timelineOf(host.dialect.gtids.positionOf(source.applied)) !== timeline)
        throw new Error("the primary has changed");
      return new CopyRequest(peer.name, session, source);
    } catch (error) {
      session.close();
      throw error;
    }
  }

  /** The primary's values. */
  readVariables(names: readonly string[]): Promise<Row> {
    return readGlobals(this.#session, names);
  }

  /** The last GTID of each domain at a place in a MariaDB primary's binary log. The server may read the whole file. */
  async gtidsAt(file: string, offset: number): Promise<string | undefined> {
    const query = `SELECT BINLOG_GTID_POS(${literal(file)}, ${literal(offset)}) AS gtids`;
    return (await this.#session.query(query, SCAN_MS))[0]?.["gtids"];
  }

  async awaitTurn(): Promise<void> {
    while (!(await this.#lock(LOCK.copy, 2)));
    // Under load some commit always waits, but not the same one.
    for (let before = await readSemiSync(this.#session); before.isWaiting;) {
      await sleep(300);
      const now = await readSemiSync(this.#session);
      if (now.confirmed !== before.confirmed) break;
      await this.#setBlocked(true);
      before = now;
    }
    this.#progress.at = performance.now();
    this.#watch().catch((error: unknown) => this.#ending.abort(error));
  }

  /** Prints the progress for the monitor. */
  advance(bytes: number, total: number): void {
    if (bytes === this.#progress.bytes) return;
    const percent = Math.min(99, Math.floor((100 * bytes) / Math.max(1, total)));
    if (percent !== this.#progress.percent) process.stdout.write(`copying (${percent}%)\n`);
    this.#progress = { bytes, percent, at: performance.now() };
  }

  close(): void {
    this.#session.quit();
  }

  async #watch(): Promise<void> {
    while (this.#session.isOpen) {
      await this.#setBlocked(performance.now() - this.#progress.at > STALL_MS);
      await this.#session.query("DO 0", QUERY_MS);
      await sleep(1_000, undefined, { ref: false });
    }
    throw new Error(`the connection to ${this.name} has ended`);
  }

  async #setBlocked(isBlocked: boolean): Promise<void> {
    if (isBlocked === this.#isBlocked) return;
    if (isBlocked) await this.#lock(LOCK.blockedCopy, 0);
    else await this.#session.query(`DO RELEASE_LOCK(${LOCK.blockedCopy})`, QUERY_MS);
    this.#isBlocked = isBlocked;
  }

  async #lock(name: string, seconds: number): Promise<boolean> {
    const [row] = await this.#session.query(
      `SELECT GET_LOCK(${name}, ${seconds}) AS taken`,
      QUERY_MS,
    );
    return row?.["taken"] === "1";
  }
}
