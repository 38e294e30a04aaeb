import type { ServerResponse } from "node:http";

/** Limits the open pages, to leave connections for scrapers. */
const STREAMS_MAX = 16;

/** A page that does not read its events is disconnected; it reconnects automatically. */
const UNREAD_BYTES_MAX = 1024 * 1024;

/** Pages that get changes as server-sent events (HTML Standard, 9.2). */
export class EventStreams {
  readonly #open = new Set<ServerResponse>();

  get size(): number {
    return this.#open.size;
  }

  /** Returns false if there are too many streams. */
  add(response: ServerResponse): boolean {
    if (this.#open.size >= STREAMS_MAX) return false;
    response.writeHead(200, { "Content-Type": "text/event-stream", "Cache-Control": "no-store" });
    response.flushHeaders();
    this.#open.add(response);
    response.on("close", () => this.#open.delete(response));
    // "close" follows every error.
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
