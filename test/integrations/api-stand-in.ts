import { createServer, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import type { Lab } from "../../src/tools/lab/lab.ts";

export interface ApiCall extends Pick<IncomingMessage, "method" | "url" | "headers"> {
  readonly node: string;
  readonly body: string;
}

export type ApiAnswer = readonly [status: number, body: string];

export const ENDPOINT = "http://127.0.0.1:8000";

/** Serves an API at ENDPOINT inside each node's namespace, so that it stays reachable in a split. */
export function serveApi(
  lab: Lab,
  type: string,
  answer: (call: ApiCall) => Promise<ApiAnswer>,
): void {
  for (const { name, directory, namespace } of lab.nodes) {
    const socket = join(directory, "api");
    const server = createServer((request, response) => {
      const { method, url, headers } = request;
      text(request)
        .then((body) => answer({ node: name, method, url, headers, body }))
        .then(([status, body]) => response.writeHead(status, { "Content-Type": type }).end(body))
        .catch(() => response.destroy());
    }).listen(socket);
    onTestFinished(() => server.close().closeAllConnections());
    lab.spawn(namespace, "socat", [
      "TCP-LISTEN:8000,bind=127.0.0.1,fork",
      `UNIX-CONNECT:${socket}`,
    ]);
  }
}

/** Points an example to the stand-in, shortens its monitors, and places everything on node1. */
export function forStandIn(example: string, seconds: number): string {
  const monitors = `[{ name: monitor, interval: ${seconds}s }, { name: monitor, interval: ${seconds + 1}s, role: Stopped }]`;
  return example
    .replace("    params:\n", `    operations: ${monitors}\n$&      endpoint: ${ENDPOINT}\n`)
    .replaceAll("failback: never", "prefer: [node1]");
}
