/* The files of a relay log and their events, which MariaDB and MySQL frame in the same way. */
import { closeSync, fstatSync, readSync } from "node:fs";
import { openSync, readdirSync } from "../../common/as-owner.ts";
import { RELAY_LOG } from "./server-options.ts";

export interface RelayEvent {
  readonly offset: number;
  readonly type: number;
  /** The header, and the first bytes of the body. */
  readonly start: Buffer;
  /** The last bytes, which may include a checksum of four. */
  end(): Buffer;
}

export const MAGIC = Buffer.from("\xfebin", "latin1");
const ENCRYPTED_MAGIC = Buffer.from("\xfdbin", "latin1");
export const HEADER_BYTES = 19;
const GTID_BYTES = 13;

/** In the order of their numbers. */
export function relayFilesIn(data: string): string[] {
  const numberOf = (name: string): number => Number(name.split(".")[1]);
  return readdirSync(data)
    .filter((name) => name.startsWith(`${RELAY_LOG}.`) && numberOf(name) > 0)
    .sort((a, b) => numberOf(a) - numberOf(b))
    .map((name) => `${data}/${name}`);
}

/** With MySQL's `binlog_encryption`. The events of such a file cannot be read. */
export function isEncrypted(path: string): boolean {
  const file = openSync(path, "r");
  try {
    const start = Buffer.alloc(ENCRYPTED_MAGIC.length);
    readSync(file, start);
    return start.equals(ENCRYPTED_MAGIC);
  } finally {
    closeSync(file);
  }
}

/** Returns the offset of an incomplete event, if the file ends with one. */
export function* eventsOf(path: string): Generator<RelayEvent, number | undefined> {
  const file = openSync(path, "r");
  const read = (offset: number, length: number): Buffer => {
    const buffer = Buffer.alloc(length);
    readSync(file, buffer, 0, length, offset);
    return buffer;
  };
  try {
    const { size } = fstatSync(file);
    for (let next = MAGIC.length; next < size;) {
      const offset = next;
      const start = read(offset, HEADER_BYTES + GTID_BYTES);
      const length = start.readUInt32LE(9);
      if (length < HEADER_BYTES || offset + length > size) return offset;
      yield { offset, type: start[4]!, start, end: () => read(offset + length - 13, 13) };
      next += length;
    }
    return undefined;
  } finally {
    closeSync(file);
  }
}
