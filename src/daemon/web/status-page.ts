import type { ServerResponse } from "node:http";
import type { Millis } from "../../core/units.ts";
import { EventStreams } from "../../io/http/event-streams.ts";
import { type MonitoringRoute, send } from "../../io/http/monitoring-server.ts";
import type { ExplainReport } from "../../model/reports/control.ts";
import { type AskDaemon, previewChange, sendAnswer, TOO_MANY } from "./page-answers.ts";
import { type Page, readPage } from "./page-file.ts";
import type { PageQueries } from "./page-queries.ts";
import { explanationLines, type PageSource, pageState } from "./page-state.ts";

export interface StatusPageOptions {
  /** Fetches the current state. Calls are rate-limited, so it may be slightly old. */
  readonly look: () => Promise<PageSource>;
  readonly onError: (error: unknown) => void;
  readonly ask: AskDaemon;
  readonly questions: PageQueries;
}

/** Changes come in bursts. Those within this time are shown together. */
const DEBOUNCE_MS: Millis = 20;

/** Ages and link quality change constantly; and a page that gets no updates says that it is out of date. */
const REFRESH_MS: Millis = 5_000;

/** A transition, or a period with only the local view, may end without an event on this node. */
const FAST_REFRESH_MS: Millis = 500;

/** The page at `/`. While it is not open anywhere, it costs nothing. */
export class StatusPage {
  readonly #options: StatusPageOptions;
  readonly #streams = new EventStreams();
  #page: Page | undefined;
  #timer: NodeJS.Timeout | undefined;
  /** Whether anything has changed since the last refresh began. */
  #isOutdated = false;
  #isRefreshing = false;

  constructor(options: StatusPageOptions) {
    this.#options = options;
  }

  routes(): [string, MonitoringRoute][] {
    return [
      ["/", async (_request, response) => this.#sendPage(response)],
      ["/events", async (_request, response) => this.#open(response)],
      ["/explain", (request, response) => this.#explain(request.url ?? "", response)],
      ["/what-if", (request, response) => this.#whatIf(request.url ?? "", response)],
    ];
  }

  /** Something that the page shows may have changed. */
  changed(): void {
    if (this.#streams.size === 0 || this.#isOutdated) return;
    this.#outdated(DEBOUNCE_MS);
  }

  close(): void {
    clearTimeout(this.#timer);
  }

  #sendPage(response: ServerResponse): void {
    this.#page ??= readPage();
    response.setHeader("Content-Security-Policy", this.#page.policy);
    response.setHeader("Referrer-Policy", "no-referrer");
    send(response, 200, "text/html; charset=utf-8", this.#page.html);
  }

  #open(response: ServerResponse): void {
    if (response.req.method === "HEAD" || !this.#streams.add(response)) {
      send(response, 503, "text/plain; charset=utf-8", "too many pages are open\n");
    } else this.#outdated(0);
  }

  /** Schedules a refresh. One in progress may have missed the change, so another follows it. */
  #outdated(ms: Millis): void {
    this.#isOutdated = true;
    if (!this.#isRefreshing) this.#showIn(ms);
  }

  #showIn(ms: Millis): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      // An error here must not end the daemon. The page shows that it gets no updates.
      this.#show().catch((error: unknown) => {
        this.#isRefreshing = false;
        this.#options.onError(error);
        this.#showIn(REFRESH_MS);
      });
    }, ms);
    this.#timer.unref();
  }

  async #show(): Promise<void> {
    this.#isOutdated = false;
    this.#isRefreshing = true;
    const source = await this.#options.look();
    this.#isRefreshing = false;
    this.#streams.send(JSON.stringify(pageState(source, Date.now())));
    if (this.#streams.size === 0) return;
    this.#showIn(this.#pauseAfter(source));
  }

  #pauseAfter({ isAnswered, report }: PageSource): Millis {
    if (!isAnswered || this.#isOutdated) return DEBOUNCE_MS;
    const isAtRest = report?.isOwnView !== true && report?.transition.state === "idle";
    return isAtRest ? REFRESH_MS : FAST_REFRESH_MS;
  }

  async #explain(url: string, response: ServerResponse): Promise<void> {
    const resource = parameterOf(url, "resource");
    const { questions, ask, look } = this.#options;
    const reply = await questions.ask(() => ask({ method: "explain", resource }));
    const { report } = await look();
    if (reply === undefined) sendAnswer(response, TOO_MANY);
    else if (!reply.ok || report === undefined) sendAnswer(response, { status: 404, body: [] });
    else {
      const body = explanationLines(reply.result as ExplainReport, report);
      sendAnswer(response, { status: 200, body });
    }
  }

  async #whatIf(url: string, response: ServerResponse): Promise<void> {
    const lost = parameterOf(url, "node");
    const { questions, ask } = this.#options;
    sendAnswer(response, await previewChange(questions, ask, { lost }));
  }
}

function parameterOf(url: string, name: string): string {
  return new URLSearchParams(url.split("?")[1]).get(name) ?? "";
}
