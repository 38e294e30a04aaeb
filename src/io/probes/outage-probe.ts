import { type ClientRequest, request as httpRequest } from "node:http";
import { request as httpsRequest } from "node:https";
import { connect, type Socket } from "node:net";
import type { Millis } from "../../core/units.ts";

/** A service as its clients address it. */
export type ProbeTarget =
  | { readonly kind: "http"; readonly url: URL }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

export interface Outage {
  /** The longest time between two answers. */
  readonly longestGapMs: Millis;
  /** Requests that were refused, or not answered in time. */
  readonly lost: number;
}

const INTERVAL_MS: Millis = 50;
const ANSWER_MS: Millis = 2_000;

/**
 * Opens a new connection to a service every 50 ms, without waiting for earlier ones. TCP
 * retransmits a lost request only after a second, which would make a short outage look longer.
 */
export class OutageProbe {
  readonly #target: ProbeTarget;
  readonly #open = new Set<() => void>();
  readonly #timer: NodeJS.Timeout;
  #awaited: (() => void)[] = [];
  #since = performance.now();
  #longestGapMs: Millis = 0;
  #lost = 0;

  constructor(target: ProbeTarget) {
    this.#target = target;
    this.#timer = setInterval(() => this.#ask(), INTERVAL_MS);
  }

  /** The measurements since the last `reset`. */
  get outage(): Outage {
    const gapMs = performance.now() - this.#since;
    return { longestGapMs: Math.max(this.#longestGapMs, gapMs), lost: this.#lost };
  }

  reset(): void {
    this.#longestGapMs = 0;
    this.#lost = 0;
  }

  /** Whether the service answers within the time. */
  async answers(withinMs: Millis): Promise<boolean> {
    return await new Promise((resolve) => {
      const timer = setTimeout(() => resolve(false), withinMs);
      this.#awaited.push(() => {
        clearTimeout(timer);
        resolve(true);
      });
    });
  }

  stop(): void {
    clearInterval(this.#timer);
    for (const drop of this.#open) drop();
    for (const tell of this.#awaited) tell();
  }

  #ask(): void {
    const drop = ask(this.#target, (isAnswer) => {
      this.#open.delete(drop);
      if (isAnswer) this.#answered();
      else this.#lost += 1;
    });
    this.#open.add(drop);
  }

  #answered(): void {
    const now = performance.now();
    this.#longestGapMs = Math.max(this.#longestGapMs, now - this.#since);
    this.#since = now;
    for (const tell of this.#awaited) tell();
    this.#awaited = [];
  }
}

/** Sends one request, and returns a function that aborts it. `done` is called once, asynchronously. */
function ask(target: ProbeTarget, done: (isAnswer: boolean) => void): () => void {
  let isOver = false;
  const end = (isAnswer: boolean): void => {
    if (isOver) return;
    isOver = true;
    clearTimeout(timer);
    stream.destroy();
    done(isAnswer);
  };
  const timer = setTimeout(() => end(false), ANSWER_MS);
  const stream = target.kind === "tcp" ? connectTo(target, end) : getFrom(target.url, end);
  stream.on("error", () => end(false));
  return () => end(false);
}

function connectTo(
  { host, port }: Extract<ProbeTarget, { kind: "tcp" }>,
  end: (isAnswer: boolean) => void,
): Socket {
  return connect({ host, port }, () => end(true));
}

/** As in `checks`, a status from 200 to 399 is a success. */
function getFrom(url: URL, end: (isAnswer: boolean) => void): ClientRequest {
  const send = url.protocol === "https:" ? httpsRequest : httpRequest;
  const request = send(url, { agent: false }, ({ statusCode = 0 }) => {
    end(statusCode >= 200 && statusCode < 400);
  });
  return request.end();
}
