import { Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { ControlReply, ControlRequest, LogRequest } from "../../model/reports/control.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { RouterInput } from "../contracts/machine-inputs.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import { isMoved, moved } from "../fencing/dc-handover.ts";

/** Where requests can go from here. */
export interface RouterPorts {
  /** The coordinator this node follows; itself, another node, or none. */
  coordinator(): string | undefined;
  readonly self: string;
  now(): Instant;
  /** In a moment it can be answered better than now: the DC changes, or has just asked for statuses. */
  isEarlyFor(request: ControlRequest): boolean;
  /** Has the request answered here, at the coordinator. */
  handle(request: ControlRequest, respond: Respond): void;
  /** What this node can answer by itself, whoever the coordinator is; undefined: nothing. */
  alone(request: ControlRequest): ControlReply | undefined;
  /** Answers what each node can only say of itself. */
  readLog(request: LogRequest, respond: Respond): void;
  /** Answers `recover`, which is needed only where no DC can be elected. */
  recover(author: string): ControlReply;
  isMember(node: string): boolean;
  send(node: string, message: NodeMessage): void;
}

/** How long a coordinator may take to answer before the asker is told so. */
const ANSWER_MS: Millis = 10_000;

/** A node may have to search the journal of its host. */
const LOG_ANSWER_MS: Millis = 20_000;

/** A status that does not come soon is answered from what this node knows itself. */
const STATUS_ANSWER_MS: Millis = 1_500;

/** A coordinator gives the DC role away first: its successor is looked for so often, and so long. */
const AGAIN_MS: Millis = 200;
const MOVED_MS: Millis = 5_000;
const AGAIN = "again";

/** So long a request waits that came too early; less than its asker waits for a status. */
const EARLY_MS: Millis = 700;
const EARLY_AGAIN_MS: Millis = 20;
const EARLY = "early";

/** What changes nothing is asked again if the coordinator gave up before it answered. */
const QUESTIONS: ReadonlySet<string> = new Set(["status", "explain", "what-if"]);

/** Requests on their way to the coordinator; more are refused. */
const FORWARDED_MAX = 1_000;

interface Forwarded {
  readonly request: ControlRequest;
  readonly to: string;
  readonly respond: Respond;
}

/** A request that nobody has begun with. */
interface Early {
  readonly request: ControlRequest;
  readonly until: Instant;
  readonly go: (now: Instant) => void;
}

/** A request that waits for the successor of a coordinator. */
interface Moved extends Forwarded {
  readonly until: Instant;
}

/**
 * Brings each control request to where it can be answered: every node takes every command, and
 * what only the coordinator can do is passed on to it. That the DC role moves is no reason to refuse one.
 */
export class RequestRouter {
  readonly #ports: RouterPorts;
  readonly #forwarded = new Map<string, Forwarded>();
  readonly #timers = new Timers();
  readonly #moved: Moved[] = [];
  readonly #early: Early[] = [];
  #counter = 0;

  constructor(ports: RouterPorts) {
    this.#ports = ports;
  }

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  step(now: Instant, input: RouterInput): void {
    switch (input.kind) {
      case "tick":
        this.#tick(now);
        break;
      case "request":
        this.#route(now, input.request, input.respond);
        break;
      case "ask":
        this.#ask(now, input.from, input.id, input.request);
        break;
      case "answer":
        this.#answer(input.from, input.id, input.reply);
        break;
      case "node-lost":
        this.#nodeLost(input.node);
        break;
    }
  }

  #route(now: Instant, request: ControlRequest, respond: Respond): void {
    if (request.method === "log") {
      this.#handleLog(now, request, respond);
      return;
    }
    if (request.method === "recover") {
      respond(this.#ports.recover(request.author));
      return;
    }
    const go = (at: Instant): void => this.#toCoordinator(at, request, respond);
    this.#whenItIsTime(now, { request, until: now + EARLY_MS, go });
  }

  #whenItIsTime(now: Instant, early: Early): void {
    const mayWait = now < early.until && this.#early.length < FORWARDED_MAX;
    if (!mayWait || !this.#ports.isEarlyFor(early.request)) {
      early.go(now);
      return;
    }
    this.#early.push(early);
    if (!this.#timers.isSet(EARLY)) this.#timers.set(EARLY, now + EARLY_AGAIN_MS);
  }

  #toCoordinator(now: Instant, request: ControlRequest, respond: Respond): void {
    const ports = this.#ports;
    const coordinator = ports.coordinator();
    if (coordinator === ports.self) {
      const to = ports.self;
      ports.handle(request, (reply) => this.#answered({ request, to, respond }, reply));
      return;
    }
    if (coordinator === undefined) {
      respond(ports.alone(request) ?? noCoordinator());
      return;
    }
    this.#forward(now, coordinator, request, respond);
  }

  /** Whoever coordinates: a log is wanted most where nobody does. */
  #handleLog(now: Instant, request: LogRequest, respond: Respond): void {
    const { self, isMember, readLog } = this.#ports;
    const { node: to = self } = request;
    if (to === self) readLog(request, respond);
    else if (isMember(to)) this.#forward(now, to, request, respond);
    else respond(fail("NODE_OFFLINE", `${to} can't be reached from ${self}`));
  }

  #forward(now: Instant, to: string, request: ControlRequest, respond: Respond): void {
    if (this.#forwarded.size >= FORWARDED_MAX) {
      respond(fail("BUSY", "too many requests wait for other nodes", "try again soon"));
      return;
    }
    this.#counter += 1;
    const id = this.#counter;
    this.#forwarded.set(String(id), { request, to, respond });
    this.#timers.set(String(id), now + patience(request));
    this.#ports.send(to, { t: "ask", id, request });
  }

  #ask(now: Instant, from: string, id: number, request: ControlRequest): void {
    const ports = this.#ports;
    const respond: Respond = (reply) => ports.send(from, { t: "answer", id, reply });
    if (request.method === "log") {
      ports.readLog(request, respond);
      return;
    }
    const go = (): void => {
      const coordinator = ports.coordinator();
      if (coordinator === ports.self) ports.handle(request, respond);
      else respond(coordinator === undefined ? noCoordinator() : moved(ports.self));
    };
    this.#whenItIsTime(now, { request, until: now + EARLY_MS, go });
  }

  #answer(from: string, id: number, reply: ControlReply): void {
    const forwarded = this.#forwarded.get(String(id));
    if (forwarded === undefined || forwarded.to !== from) return;
    this.#finish(String(id), forwarded, reply);
  }

  #nodeLost(node: string): void {
    for (const [id, forwarded] of this.#forwarded) {
      if (forwarded.to === node) {
        const reply =
          forwarded.request.method === "log"
            ? fail("NODE_OFFLINE", `${node} was lost before it answered`)
            : fail("NO_DC", `the DC ${node} was lost before it answered`, "try again");
        this.#finish(id, forwarded, this.#ports.alone(forwarded.request) ?? reply);
      }
    }
  }

  #tick(now: Instant): void {
    for (const id of this.#timers.takeExpired(now)) {
      if (id === AGAIN) this.#lookForSuccessor(now);
      if (id === EARLY) for (const each of this.#early.splice(0)) this.#whenItIsTime(now, each);
      const forwarded = this.#forwarded.get(id);
      if (forwarded === undefined) continue;
      const reply = fail(
        "TIMED_OUT",
        `${forwarded.request.method === "log" ? "" : "the DC "}${forwarded.to} did not answer in time`,
        "see `paceline status` on that node, and its log",
      );
      this.#finish(id, forwarded, this.#ports.alone(forwarded.request) ?? reply);
    }
  }

  /** A status names the node that was asked: `paceline node standby` without a name means that one. */
  #asHere(request: ControlRequest, reply: ControlReply): ControlReply {
    if (request.method !== "status" || !reply.ok) return reply;
    return { ok: true, result: { ...(reply.result as StatusReport), node: this.#ports.self } };
  }

  #finish(id: string, forwarded: Forwarded, reply: ControlReply): void {
    this.#forwarded.delete(id);
    this.#timers.clear(id);
    this.#answered(forwarded, this.#asHere(forwarded.request, reply));
  }

  #answered(forwarded: Forwarded, reply: ControlReply): void {
    const { request } = forwarded;
    const isDropped = !reply.ok && reply.code === "NO_DC" && QUESTIONS.has(request.method);
    if (!isMoved(reply) && !isDropped) {
      forwarded.respond(reply);
      return;
    }
    const now = this.#ports.now();
    this.#moved.push({ ...forwarded, until: now + Math.min(MOVED_MS, patience(request)) });
    if (!this.#timers.isSet(AGAIN)) this.#timers.set(AGAIN, now + AGAIN_MS);
  }

  #lookForSuccessor(now: Instant): void {
    const coordinator = this.#ports.coordinator();
    for (const each of this.#moved.splice(0)) {
      if (coordinator !== undefined && coordinator !== each.to) {
        this.#route(now, each.request, each.respond);
      } else if (now < each.until) this.#moved.push(each);
      else each.respond(this.#ports.alone(each.request) ?? noCoordinator());
    }
    if (this.#moved.length > 0) this.#timers.set(AGAIN, now + AGAIN_MS);
  }
}

function patience(request: ControlRequest): Millis {
  if (request.method === "status") return STATUS_ANSWER_MS;
  if (request.method === "wait") return request.timeoutMs + ANSWER_MS;
  if (request.method === "fence") return 10 * 60_000;
  if (request.method === "log") return LOG_ANSWER_MS;
  return ANSWER_MS;
}

function noCoordinator(): ControlReply {
  return fail(
    "NO_DC",
    "there is no DC at the moment: nothing can be decided or changed",
    "an election takes well under a second; if this stays, `paceline status` says what is missing",
  );
}
