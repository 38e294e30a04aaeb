import { spanText } from "../../core/span-text.ts";
import type { Millis } from "../../core/units.ts";

/** Runs a probe with a timeout. Returns the reason for its failure, or undefined if it passed. */
export async function failureOf(
  timeoutMs: Millis,
  probe: (late: AbortSignal) => Promise<void>,
): Promise<{ readonly detail: string; readonly isRefused: boolean } | undefined> {
  const late = new AbortController();
  // Timers run before I/O. An answer that arrived while this process was busy must still count.
  const timer = setTimeout(() => setImmediate(() => late.abort()), timeoutMs);
  try {
    await probe(late.signal);
    return undefined;
  } catch (error) {
    const detail = late.signal.aborted ? `no answer in ${spanText(timeoutMs)}` : reasonOf(error);
    return { detail, isRefused: (error as { readonly code?: string }).code === "ECONNREFUSED" };
  } finally {
    clearTimeout(timer);
  }
}

const REASONS: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ECONNRESET: "the connection was reset",
  EHOSTUNREACH: "host unreachable",
  ENETUNREACH: "network unreachable",
  ETIMEDOUT: "no answer",
  ETIMEOUT: "no answer",
  ENOTFOUND: "there is no such name",
  ENODATA: "there is no such record",
};

function reasonOf(error: unknown): string {
  const { code, message } = error as { readonly code?: string; readonly message?: string };
  // `write EPROTO …:error:0A000458:SSL routines:FUNCTION:tlsv1 unrecognized name:FILE:…` (ERR_error_string of OpenSSL).
  const tls = /SSL routines:[^:]*:([^:]+)/.exec(message ?? "")?.[1];
  if (tls !== undefined) return `TLS fails: ${tls}`;
  if (code?.startsWith("HPE_")) return `the answer is not valid HTTP (${message})`;
  return REASONS[code ?? ""] ?? (message || code || String(error));
}
