/*
 * From 8.4 on, a starting MySQL removes relay log files from the end until it finds one with a complete transaction.
 * 8.4.2 finds none in a file that begins within a transaction, as after FLUSH LOGS, and so deletes acknowledged
 * commits (sql/binlog/log_sanitizer.cc). The search also ends at a rotate event of the source. So the agent appends a
 * file with such an event, which the applier treats like the one that follows a reconnection.
 */
import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import {
  appendFileSync,
  readFileSync,
  syncPath,
  truncateSync,
  writeFileSync,
} from "../../common/as-owner.ts";
import { eventsOf, HEADER_BYTES, isEncrypted, MAGIC, relayFilesIn } from "../host/relay-events.ts";
import { RELAY_LOG } from "../host/server-options.ts";

const ROTATE = 4;
/** Stop, rotate, format description, heartbeat and previous GTIDs. */
const BETWEEN_TRANSACTIONS = [3, ROTATE, 15, 27, 35, 41];
/** The first event of a transaction, with a plain or a tagged GTID. */
const GTIDS = [33, 42];
/** The agent gives no server this ID. */
const OTHER_SERVER = 1;
const ARTIFICIAL = 0x20;

/** The server must not be running. */
export function guardRelayLog(data: string): void {
  // A crash during a rotation may leave only the second, which the server then renames.
  const index = [".index", ".index_crash_safe"]
    .map((end) => join(data, RELAY_LOG + end))
    .find(existsSync);
  const lines = index === undefined ? [] : readFileSync(index, "utf8").split("\n").filter(Boolean);
  const files = lines.map((line) => join(data, basename(line))).filter((path) => existsSync(path));
  if (!files.some(mayBeginWithinTransaction)) return;
  removeTornEvent(files.at(-1)!);
  const number = Number(relayFilesIn(data).at(-1)!.split(".").at(-1)) + 1;
  const line = lines.at(-1)!.replace(/\d+$/, String(number).padStart(6, "0"));
  const path = join(data, basename(line));
  writeFileSync(path, Buffer.concat([MAGIC, rotateEvent()]), { mode: 0o640 });
  for (const each of [path, data]) syncPath(each);
  appendFileSync(index!, `${line}\n`);
  syncPath(index!);
}

function mayBeginWithinTransaction(path: string): boolean {
  if (isEncrypted(path)) return true;
  for (const { type } of eventsOf(path))
    if (!BETWEEN_TRANSACTIONS.includes(type)) return !GTIDS.includes(type);
  return false;
}

/** The server would have done this. Such an event was never acknowledged, and would stop the applier. */
function removeTornEvent(path: string): void {
  if (isEncrypted(path)) return;
  const events = eventsOf(path);
  let next = events.next();
  while (!next.done) next = events.next();
  if (next.value === undefined) return;
  truncateSync(path, next.value);
  syncPath(path);
}

/** It has no checksum, because its file describes no format. Replicas find their position by GTID, and not by its name. */
function rotateEvent(): Buffer {
  const name = Buffer.from("unknown.000001");
  const event = Buffer.concat([Buffer.alloc(HEADER_BYTES + 8), name]);
  event[4] = ROTATE;
  event.writeUInt32LE(OTHER_SERVER, 5);
  event.writeUInt32LE(event.length, 9);
  event.writeUInt16LE(ARTIFICIAL, 17);
  event.writeBigUInt64LE(BigInt(MAGIC.length), HEADER_BYTES);
  return event;
}
