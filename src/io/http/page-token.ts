import { createHash, timingSafeEqual } from "node:crypto";
import { closeSync, constants, fstatSync, openSync, readFileSync, type Stats } from "node:fs";
import { decodeWritten } from "../../core/written-text.ts";
import type { MonitoringProblem } from "./monitoring-server.ts";

/** A shorter token could be guessed despite the rate limit. */
const LENGTH_MIN = 16;
const FILE_BYTES_MAX = 4_096;

/** The syntax of a bearer token (RFC 6750, 2.1). */
const TOKEN = /^[\w.~+/-]+=*$/;

/** Only the owner may read or change the file. */
const FORBIDDEN_MODE = 0o177;

export type PageToken = { readonly token: string } | { readonly problem: MonitoringProblem };

/** Reads the token that lets a person control the cluster from the page. */
export function readPageToken(path: string): PageToken {
  try {
    // O_NONBLOCK keeps a named pipe from blocking the daemon.
    const file = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
    try {
      return checkStats(path, fstatSync(file)) ?? tokenIn(path, readFileSync(file));
    } finally {
      closeSync(file);
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const isMissing = code === "ENOENT";
    const what = isMissing ? "there is no" : "can't read the";
    return problem(`${what} token file ${path}${isMissing ? "" : `: ${message}`}`, making(path));
  }
}

function checkStats(path: string, stats: Stats): PageToken | undefined {
  const { uid, mode } = stats;
  if (!stats.isFile() || stats.size > FILE_BYTES_MAX) {
    return problem(`the token file ${path} is not a file with one line`, making(path));
  }
  if (uid !== 0) {
    return problem(
      `the token file ${path} belongs to user ${uid}, not to root`,
      `chown root ${path}`,
    );
  }
  if ((mode & FORBIDDEN_MODE) === 0) return undefined;
  const octal = (mode & 0o7777).toString(8).padStart(4, "0");
  return problem(`the token file ${path} has mode ${octal}, not 0600`, `chmod 0600 ${path}`);
}

/** Tolerates editors' encodings. String.trim also removes a byte-order mark. */
function tokenIn(path: string, bytes: Uint8Array): PageToken {
  const token = decodeWritten(bytes)?.trim() ?? "";
  if (token.length >= LENGTH_MIN && TOKEN.test(token)) return { token };
  const message = `the token file ${path} has no token of ${LENGTH_MIN} or more letters and digits`;
  return problem(message, making(path));
}

function making(path: string): string {
  return `create it, and copy it to every node: (umask 077; head -c 24 /dev/urandom | base64 > ${path})`;
}

function problem(why: string, hint: string): PageToken {
  return { problem: { message: `no control on the status page: ${why}`, hint } };
}

/** Compares in constant time. */
export function isToken(given: string, token: string): boolean {
  return timingSafeEqual(digest(given), digest(token));
}

/** A constant-time comparison needs inputs of equal length. */
function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
