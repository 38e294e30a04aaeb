import { createSocket } from "node:dgram";
import { once } from "node:events";
import { connect, isIPv6, type Socket } from "node:net";
import { createInterface } from "node:readline";

/**
 * A client with fixed source addresses and ports, so that the choice of servers is repeatable. Each input line is a
 * FlowRequest. The output line lists, for each source, the server that answered or the error. A TCP connection
 * stays open for the next request from its source.
 */
export interface FlowRequest {
  readonly host: string;
  readonly port: number;
  readonly sources: readonly FlowSource[];
  /** Closes each connection after the answer. */
  readonly close?: boolean;
  /** Sends a UDP datagram of this size instead of an HTTP request. */
  readonly datagram?: number;
  readonly timeoutMs?: number;
}

export type FlowSource = readonly [address: string, port: number];

const open = new Map<string, Socket>();

async function overTcp(request: FlowRequest, source: FlowSource, signal: AbortSignal) {
  const { host, port, close } = request;
  const [localAddress, localPort] = source;
  const key = [host, port, ...source].join(" ");
  const socket =
    open.get(key) ?? connect({ host, port, localAddress, localPort }).on("error", () => undefined);
  open.delete(key);
  try {
    if (socket.errored) throw socket.errored;
    socket.write(`GET / HTTP/1.1\r\nHost: test\r\n${close ? "Connection: close\r\n" : ""}\r\n`);
    const [answer] = await once(socket, "data", { signal });
    if (close) await once(socket, "close", { signal });
    else open.set(key, socket);
    return String(answer);
  } finally {
    if (!open.has(key)) socket.destroy();
  }
}

async function overUdp(request: FlowRequest, [address, port]: FlowSource, signal: AbortSignal) {
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4").bind(port, address);
  try {
    socket.send("x".repeat(request.datagram ?? 0), request.port, request.host);
    return String((await once(socket, "message", { signal }))[0]);
  } finally {
    socket.close();
  }
}

async function ask(request: FlowRequest, source: FlowSource): Promise<string> {
  const signal = AbortSignal.timeout(request.timeoutMs ?? 20_000);
  try {
    const answer = await (request.datagram ? overUdp : overTcp)(request, source, signal);
    return /(?:web|director)\d+/.exec(answer)?.[0] ?? answer;
  } catch (error) {
    return signal.aborted ? "timeout" : String((error as NodeJS.ErrnoException).code);
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const request = JSON.parse(line) as FlowRequest;
  const answers = await Promise.all(request.sources.map((source) => ask(request, source)));
  process.stdout.write(`${JSON.stringify(answers)}\n`);
}
process.exit();
