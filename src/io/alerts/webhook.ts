import type { IncomingMessage } from "node:http";
import { unescape as percentDecode } from "node:querystring";
import type { Millis } from "../../core/units.ts";
import { VERSION } from "../../core/version.ts";

const REDIRECTS_MAX = 5;

/** Only these redirects keep the method and the body (RFC 9110, 15.4). */
const FOLLOWED = [307, 308];

/** The receiver rejects this message, and may well take the next one. */
const REJECTED = [400, 413, 415, 422];

/** An answer that is not a success. */
export class WebhookRefusal extends Error {
  /** The least time before another attempt; infinite if that would be useless. */
  readonly retryAfterMs: Millis;

  constructor(message: string, retryAfterMs: Millis) {
    super(message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** Posts JSON once; rejects unless the answer is 2xx. No error contains the URL's path or credentials. */
export async function postWebhook(address: string, body: string, timeoutMs: Millis): Promise<void> {
  const first = new URL(address);
  const signal = AbortSignal.timeout(timeoutMs);
  const credentials = percentDecode(`${first.username}:${first.password}`);
  for (let url = first, redirects = 0; ; redirects++) {
    const auth = credentials !== ":" && url.origin === first.origin ? credentials : null;
    const answer = await post(url, body, auth, signal).catch((error: NodeJS.ErrnoException) => {
      const reason = error.message || error.code;
      throw new Error(signal.aborted ? `no answer within ${timeoutMs} ms` : reason);
    });
    const { statusCode: status = 0, headers } = answer;
    if (status >= 200 && status < 300) return;
    const { location } = headers;
    if (!FOLLOWED.includes(status) || location === undefined || redirects === REDIRECTS_MAX) {
      throw refusal(status, headers["retry-after"]);
    }
    url = new URL(location, url);
  }
}

async function post(
  url: URL,
  body: string,
  auth: string | null,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const { request } =
    url.protocol === "https:" ? await import("node:https") : await import("node:http");
  const headers = { "content-type": "application/json", "user-agent": `paceline/${VERSION}` };
  const options = { method: "POST", agent: false, headers, auth, signal };
  return await new Promise((resolve, reject) => {
    request(url.origin + url.pathname + url.search, options, (answer) => resolve(answer.destroy()))
      .on("error", reject)
      .end(body);
  });
}

function refusal(status: number, retryAfter = ""): WebhookRefusal {
  const never = Number.POSITIVE_INFINITY;
  if (status >= 300 && status < 400) {
    const message = `answered ${status}, a redirect that does not deliver the message: set url to the final address`;
    return new WebhookRefusal(message, never);
  }
  // Seconds or a date (RFC 9110, 10.2.3).
  const isSeconds = /^[\d.]+$/.test(retryAfter);
  const waitMs = isSeconds ? Number(retryAfter) * 1_000 : Date.parse(retryAfter) - Date.now();
  return new WebhookRefusal(`answered ${status}`, REJECTED.includes(status) ? never : waitMs || 0);
}
