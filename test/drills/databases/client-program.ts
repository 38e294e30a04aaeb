/**
 * Usage: client-program write PROTOCOL HOST NAME PAUSE_MS   prints each confirmed write as a line of JSON
 *        client-program hog PROTOCOL HOST                   takes every connection that the server offers
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type ConfirmedWrite, now } from "./confirmed-writes.ts";
import { CLIENTS, type Protocol, type WireClient } from "./wire-clients.ts";

const [mode, protocol, host = "", name, pause] = process.argv.slice(2);
const pauseMs = Number(pause);

/** A write that has waited this long is left pending, and the next one uses a new connection. */
const PATIENCE_MS = 10_000;
const LOGIN_MS = 2_000;

interface Session {
  readonly client: WireClient;
  readonly server: string;
  /** When the pending write was sent. */
  sentAt: number | undefined;
}

let current: Session | undefined;
let writes = 0;

const waitedMs = ({ sentAt }: Session): number => (sentAt === undefined ? 0 : now() - sentAt);

async function logIn(): Promise<Session | undefined> {
  const client = CLIENTS[protocol as Protocol](host);
  const timer = setTimeout(() => client.close(), LOGIN_MS);
  try {
    return { client, server: await client.open(), sentAt: undefined };
  } catch {
    client.close();
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** A session that was replaced still waits for its last write, because a late confirmation counts too. */
async function writeThrough(session: Session): Promise<void> {
  const { client, server } = session;
  current = session;
  while (current === session) {
    const key = `${name}-${++writes}`;
    const sentAt = now();
    session.sentAt = sentAt;
    const isConfirmed = await client.write(key).catch(() => undefined);
    if (isConfirmed === undefined) break;
    session.sentAt = undefined;
    const write: ConfirmedWrite = { key, server, sentAt, confirmedAt: now() };
    if (isConfirmed) process.stdout.write(`${JSON.stringify(write)}\n`);
    await sleep(isConfirmed ? pauseMs : 2 * pauseMs);
  }
  client.close();
  if (current === session) current = undefined;
}

/** Finds an address's new server without waiting for a TCP timeout. */
async function reconnect(): Promise<void> {
  if (current !== undefined && waitedMs(current) < 5 * pauseMs) return;
  const session = await logIn();
  if (session === undefined) return;
  if (current?.server === session.server && waitedMs(current) < PATIENCE_MS) session.client.close();
  else await writeThrough(session);
}

process.stdin.on("end", () => process.exit(0)).resume();
if (mode === "write") setInterval(reconnect, 5 * pauseMs);
else for (;;) if ((await logIn()) === undefined) await sleep(100);
