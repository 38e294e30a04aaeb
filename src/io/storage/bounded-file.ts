import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import { CodedError } from "../../core/coded-error.ts";

export const MIB = 1024 * 1024;
/** Far above any real configuration, so that a wrong file such as a disk image is rejected. */
export const TEXT_BYTES_MAX = 4 * MIB;

const CHUNK_BYTES = 64 * 1024;
const RETRY_MS = 5;

export function tooLarge(name: string, limit: number): CodedError {
  const size = limit < MIB ? `${limit} bytes` : `${limit / MIB} MiB`;
  const message = `${name} is too large: the limit is ${size}`;
  return new CodedError("FILE_TOO_LARGE", message, "check that it is the right file");
}

/** Reads a file that a user has named. It may be an endless pipe or device, so reading stops at the limit. */
export function readBounded(path: string, limit = TEXT_BYTES_MAX): Buffer {
  const file = openSync(path, "r");
  try {
    return readToEnd(file, path, limit);
  } catch (error) {
    // Unlike those of `open`, the errors of `read` do not name the file.
    throw Object.assign(error as Error, { path });
  } finally {
    closeSync(file);
  }
}

export function readStandardInput(): Buffer {
  return readToEnd(0, "standard input", TEXT_BYTES_MAX);
}

function readToEnd(file: number, name: string, limit: number): Buffer {
  if (fstatSync(file).size > limit) throw tooLarge(name, limit);
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  const parts: Buffer[] = [];
  for (let length = 0; length <= limit;) {
    const count = readWhenReady(file, chunk);
    if (count === 0) return Buffer.concat(parts);
    parts.push(Buffer.from(chunk.subarray(0, count)));
    length += count;
  }
  throw tooLarge(name, limit);
}

/** Node.js makes a pipe on standard input non-blocking, and its writer may be slow. */
function readWhenReady(file: number, chunk: Buffer): number {
  for (;;) {
    try {
      return readSync(file, chunk);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, RETRY_MS);
    }
  }
}
