import type { ServerResponse } from "node:http";

/** Open pages; scrapers must find room beside them. */
const STREAMS_MAX = 16;

/** A page that does not read is closed; it comes back by itself. */
const UNREAD_BYTES_MAX = 1024 * 1024;

/** Pages that get changes as server-sent events (HTML Standard, 9.2). */
export class EventStreams {
  readonly #open = new Set<ServerResponse>();

  get size(): number {
    return this.#open.size;
  }

  /** False: there are too many already. */
  add(response: ServerResponse): boolean {
    if (this.#open.size >= STREAMS_MAX) return false;
    response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-store" });
    response.flushHeaders();
    this.#open.add(response);
    response.on("close", () => this.#open.delete(response));
    // A client that goes in the middle of a message causes `close`.
    response.on("error", () => undefined);
    return true;
  }

  /** `data` is one line. */
  send(data: string): void {
    for (const response of this.#open) {
      if (response.writableLength > UNREAD_BYTES_MAX) response.destroy();
      else response.write(`data: ${data}\n\n`);
    }
  }
}
