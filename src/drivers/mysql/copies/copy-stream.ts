/*
 * mariadb-backup reads the primary's files, so it runs there, and its output travels over TLS. Both sides prove that
 * they know a key that is derived from the cluster's secret. Each frame has a 32-bit length and a type.
 */
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { connect, createServer, type Server, type TLSSocket, type TlsOptions } from "node:tls";

export type Frame =
  /** The number of bytes to expect, in decimal. */
  | "size"
  /** The digests of the primary's encryption keys, in JSON. Only for a receiver that `acceptsKeys`. */
  | "keys"
  | "data"
  /** The last frame. It is empty, or has the reason for a failure. */
  | "end";

const FRAMES: readonly Frame[] = ["size", "data", "end", "keys"];
const HEADER_BYTES = 5;
/** Release 0.4 offers no protocol, and takes an unknown frame for a failure. */
const PROTOCOL = "paceline-copy-2";
/** These suites have forward secrecy, and admit no certificate in place of the key. */
const TLS = {
  ciphers: "ECDHE-PSK-CHACHA20-POLY1305",
  minVersion: "TLSv1.2",
  maxVersion: "TLSv1.2",
  ALPNProtocols: [PROTOCOL],
} satisfies TlsOptions;

function keyOf(secret: string): Buffer {
  return createHmac("sha256", secret).update("paceline copy stream 1").digest();
}

export function createStreamServer(secret: string, serve: (socket: TLSSocket) => void): Server {
  const options = { ...TLS, pskCallback: () => keyOf(secret), handshakeTimeout: 10_000 };
  return createServer(options, serve).on("tlsClientError", (_, socket) => socket.destroy());
}

export async function connectStream(
  secret: string,
  host: string,
  port: number,
): Promise<TLSSocket> {
  const socket = connect({
    ...TLS,
    host,
    port,
    pskCallback: () => ({ psk: keyOf(secret), identity: "paceline" }),
    checkServerIdentity: () => undefined,
  });
  try {
    await once(socket, "secureConnect", { signal: AbortSignal.timeout(3_000) });
    return socket;
  } catch (error) {
    socket.destroy();
    throw error;
  }
}

export function acceptsKeys(socket: TLSSocket): boolean {
  return socket.alpnProtocol === PROTOCOL;
}

export function frame(type: Frame, content: Buffer | string): Buffer {
  const body = Buffer.from(content);
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32BE(body.length);
  header[4] = FRAMES.indexOf(type);
  return Buffer.concat([header, body]);
}

/** Yields the data. Throws unless the sender confirms that it is complete. */
export async function* readStream(
  chunks: AsyncIterable<Buffer>,
  handlers: Readonly<Record<"size" | "keys", (content: string) => void>>,
): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= HEADER_BYTES && rest.length >= HEADER_BYTES + rest.readUInt32BE()) {
      const [type, end] = [FRAMES[rest[4]!], HEADER_BYTES + rest.readUInt32BE()];
      const body = rest.subarray(HEADER_BYTES, end);
      rest = rest.subarray(end);
      if (type === "data") yield body;
      else if (type === "size" || type === "keys") handlers[type](body.toString());
      else if (body.length > 0) throw new Error(body.toString());
      else return;
    }
  }
  throw new Error("the copy was interrupted");
}
