import { type IncomingMessage, request as requestHttp } from "node:http";
import { request as requestHttps } from "node:https";
import { isIP } from "node:net";
import { unescape as percentDecoded } from "node:querystring";
import {
  DEFAULT_STATUS,
  type HttpCheckOptions,
} from "../../model/definition/service-definition.ts";

/** The wanted text must occur within this many characters of the body. */
const BODY_MAX = 1024 * 1024;

interface HttpTarget {
  readonly address: string;
  readonly port: number;
  /** The servers of a service are named by address, so their certificates cannot be verified. */
  readonly verifiesCertificate?: boolean;
}

/** Requests a URL, which may contain credentials. Throws the reason for a failure. */
export async function askUrl(text: string, signal: AbortSignal): Promise<void> {
  const { protocol, username, password, host, hostname, port, pathname, search } = new URL(text);
  const tls = protocol === "https:";
  const login = (username || password) && {
    credentials: percentDecoded(`${username}:${password}`),
  };
  const address = hostname.replace(/^\[|\]$/g, "");
  await askHttp(
    { path: pathname + search, tls, host, sni: address, status: DEFAULT_STATUS, ...login },
    { address, port: Number(port || (tls ? 443 : 80)), verifiesCertificate: true },
    signal,
  );
}

/** Sends one request and follows no redirect. Throws the reason for a failure. */
export async function askHttp(
  question: HttpCheckOptions,
  target: HttpTarget,
  signal: AbortSignal,
): Promise<void> {
  const { path, tls, status, host, sni = host?.replace(/:\d+$/, ""), body, credentials } = question;
  const { address, port, verifiesCertificate = false } = target;
  const name = sni === undefined || isIP(sni) > 0 ? {} : { servername: sni };
  const headers = {
    ...(host && { host }),
    "user-agent": "paceline",
    accept: "*/*",
    connection: "close",
  };
  const options = {
    ...{ host: address, port, path, headers, signal, agent: false, auth: credentials },
    // Health scripts often end lines with a bare line feed (RFC 9112, 2.2). The connection is never reused.
    insecureHTTPParser: true,
  };
  const response = await new Promise<IncomingMessage>((done, fail) => {
    const request = tls
      ? requestHttps({ ...options, ...name, rejectUnauthorized: verifiesCertificate }, done)
      : requestHttp(options, done);
    request.on("close", () => fail(new Error("the connection was closed")));
    request.on("error", fail).end();
  });
  try {
    const code = response.statusCode ?? 0;
    if (!status.some(({ from, to }) => code >= from && code <= to))
      throw new Error(`answered ${code}`);
    if (body !== undefined && !(await contains(response, body))) {
      throw new Error(`answered ${code} without ${JSON.stringify(body)}`);
    }
  } finally {
    response.destroy();
  }
}

async function contains(response: IncomingMessage, wanted: string): Promise<boolean> {
  let text = "";
  for await (const part of response.setEncoding("utf8")) {
    text += part;
    if (text.includes(wanted)) return true;
    if (text.length > BODY_MAX) return false;
  }
  return false;
}
