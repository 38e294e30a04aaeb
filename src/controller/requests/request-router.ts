import { earliest, Timers } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { ControlReply, ControlRequest, HostRequest } from "../../model/reports/control.ts";
import type { RecoveryRequest } from "../../model/reports/recovery-report.ts";
import type { StatusReport } from "../../model/reports/status-report.ts";
import type { RouterInput } from "../contracts/machine-inputs.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import { fail, type Respond } from "../contracts/replies.ts";
import { requestId } from "../contracts/request-id.ts";
import { isMoved, moved } from "../fencing/dc-handover.ts";
import { FenceRepeats } from "./fence-repeats.ts";
import { isHostRequest } from "./host-requests.ts";
import type { Refusal } from "./stale-senders.ts";

/** The destinations of requests. */
export interface RouterPorts {
  /** The DC that this node follows, which may be the node itself. */
  coordinator(): string | undefined;
  readonly self: string;
  readonly facts: NodeFacts;
  now(): Instant;
  fencingLimit(): Millis;
  /** Whether the request should wait briefly, because the DC is changing or is still collecting statuses. */
  isEarlyFor(request: ControlRequest): boolean;
  /** Why this node, as the DC, does not accept the request from that node. */
  refusal(from: string, request: ControlRequest): Refusal | undefined;
  /** Handles the request on this node, which is the DC. */
  handle(request: ControlRequest, respond: Respond): void;
  /** Answers without the DC, or returns undefined if that is impossible. */
  alone(request: ControlRequest): ControlReply | undefined;
  /** Answers a request about this node's host. */
  askHost(request: HostRequest, respond: Respond): void;
  /** Answers the requests that are needed only where the nodes cannot agree on a DC. */
  recover(request: Extract<ControlRequest, { method: "recover" | "choose-state" }>): ControlReply;
  recoverCluster(request: RecoveryRequest, respond: Respond): void;
  isMember(node: string): boolean;
  send(node: string, message: NodeMessage): void;
}

/** The timeout for the DC's answer. */
const ANSWER_MS: Millis = 10_000;

/** A node may have to search the journal of its host, or run agents. */
const HOST_ANSWER_MS: Millis = 20_000;

/** After this time, a status request is answered from the local view. */
const STATUS_ANSWER_MS: Millis = 1_500;

/** After a transfer of the DC role: the polling interval and the timeout for finding the successor. */
const AGAIN_MS: Millis = 200;
const MOVED_MS: Millis = 5_000;
const AGAIN = "again";

/** The longest delay of an early request. It is shorter than the sender's timeout for a status. */
const EARLY_MS: Millis = 700;
const EARLY_AGAIN_MS: Millis = 20;
const EARLY = "early";

/** Read-only requests, which are repeated if the DC steps down before it answers. */
const READ_ONLY: ReadonlySet<string> = new Set(["status", "explain", "what-if", "simulate"]);

/** The most forwarded requests that may be pending; more are refused. */
const FORWARDED_MAX = 1_000;

interface Forwarded {
  readonly request: ControlRequest;
  readonly to: string;
  readonly respond: Respond;
}

/** A delayed request that no node has begun to handle. */
interface Early {
  readonly from: string;
  readonly request: ControlRequest;
  readonly until: Instant;
  readonly go: (now: Instant) => void;
}

/** A request that waits for the next DC. */
interface Moved extends Forwarded {
  readonly until: Instant;
}

/**
 * Routes control requests. Every node accepts every command and forwards those that need the DC. A request is not
 * refused merely because the DC role is moving.
 */
export class RequestRouter {
  readonly #ports: RouterPorts;
  readonly #forwarded = new Map<string, Forwarded>();
  readonly #timers = new Timers();
  readonly #moved: Moved[] = [];
  readonly #early: Early[] = [];
  readonly #fences: FenceRepeats;
  #counter = 0;

  constructor(ports: RouterPorts) {
    this.#ports = ports;
    this.#fences = new FenceRepeats(ports.facts, (...args) => this.#route(ports.now(), ...args));
  }

  nextDeadline(): Instant | undefined {
    return earliest([this.#timers.next(), this.#fences.nextDeadline()]);
  }

  step(now: Instant, input: RouterInput): void {
    switch (input.kind) {
      case "tick":
        this.#tick(now);
        this.#fences.tick(now);
        break;
      case "request":
        if (input.request.method === "fence") this.#fences.begin(input.request, input.respond);
        else this.#route(now, input.request, input.respond);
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
    if (isHostRequest(request)) {
      this.#toHost(now, request, respond);
      return;
    }
    if (request.method === "recover" || request.method === "choose-state") {
      respond(this.#ports.recover(request));
      return;
    }
    if (request.method === "recover-cluster") {
      this.#ports.recoverCluster(request, respond);
      return;
    }
    const go = (at: Instant): void => this.#toCoordinator(at, request, respond);
    this.#whenReady(now, { from: this.#ports.self, request, until: now + EARLY_MS, go });
  }

  #whenReady(now: Instant, early: Early): void {
    const mayWait = now < early.until && this.#early.length < FORWARDED_MAX;
    const { from, request } = early;
    if (
      !mayWait ||
      !(this.#ports.isEarlyFor(request) || this.#ports.refusal(from, request)?.mayEnd)
    ) {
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
      this.#handle(to, request, (reply) => this.#answered({ request, to, respond }, reply));
      return;
    }
    if (coordinator === undefined) {
      respond(ports.alone(request) ?? noCoordinator());
      return;
    }
    this.#forward(now, coordinator, request, respond);
  }

  #handle(from: string, request: ControlRequest, respond: Respond): void {
    const refusal = this.#ports.refusal(from, request);
    if (refusal === undefined) this.#ports.handle(request, respond);
    else respond(refusal.failure);
  }

  /** These requests bypass the DC, because logs are needed most when there is none. */
  #toHost(now: Instant, request: HostRequest, respond: Respond): void {
    const { self, isMember, askHost } = this.#ports;
    const { node: to = self } = request;
    if (to === self) askHost(request, respond);
    else if (isMember(to)) this.#forward(now, to, request, respond);
    else respond(fail("NODE_OFFLINE", `${to} can't be reached from ${self}`));
  }

  #forward(now: Instant, to: string, request: ControlRequest, respond: Respond): void {
    if (this.#forwarded.size >= FORWARDED_MAX) {
      respond(fail("BUSY", "too many requests are waiting for other nodes", "try again soon"));
      return;
    }
    this.#counter += 1;
    const id = requestId(this.#ports.facts, this.#counter);
    this.#forwarded.set(String(id), { request, to, respond });
    this.#timers.set(String(id), now + timeoutFor(request, this.#ports));
    this.#ports.send(to, { t: "ask", id, request });
  }

  #ask(now: Instant, from: string, id: number, request: ControlRequest): void {
    const ports = this.#ports;
    const respond: Respond = (reply) => ports.send(from, { t: "answer", id, reply });
    if (isHostRequest(request)) {
      ports.askHost(request, respond);
      return;
    }
    const go = (): void => {
      const coordinator = ports.coordinator();
      if (coordinator === ports.self) this.#handle(from, request, respond);
      else respond(coordinator === undefined ? noCoordinator() : moved(ports.self));
    };
    this.#whenReady(now, { from, request, until: now + EARLY_MS, go });
  }

  #answer(from: string, id: number, reply: ControlReply): void {
    const forwarded = this.#forwarded.get(String(id));
    if (forwarded === undefined || forwarded.to !== from) return;
    this.#finish(String(id), forwarded, reply);
  }

  #nodeLost(node: string): void {
    for (const [id, forwarded] of this.#forwarded) {
      if (forwarded.to === node) {
        const reply = isHostRequest(forwarded.request)
          ? fail("NODE_OFFLINE", `${node} was lost before it answered`)
          : fail("NO_DC", `the DC ${node} was lost before it answered`, "try again");
        this.#finish(id, forwarded, this.#ports.alone(forwarded.request) ?? reply);
      }
    }
  }

  #tick(now: Instant): void {
    for (const id of this.#timers.takeExpired(now)) {
      if (id === AGAIN) this.#lookForSuccessor(now);
      if (id === EARLY) for (const each of this.#early.splice(0)) this.#whenReady(now, each);
      const forwarded = this.#forwarded.get(id);
      if (forwarded === undefined) continue;
      const reply = fail(
        "TIMED_OUT",
        `${isHostRequest(forwarded.request) ? "" : "the DC "}${forwarded.to} did not answer in time`,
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
    const isDropped = !reply.ok && reply.code === "NO_DC" && READ_ONLY.has(request.method);
    if (!isMoved(reply) && !isDropped) {
      forwarded.respond(reply);
      return;
    }
    const now = this.#ports.now();
    this.#moved.push({
      ...forwarded,
      until: now + Math.min(MOVED_MS, timeoutFor(request, this.#ports)),
    });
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

function timeoutFor(request: ControlRequest, ports: RouterPorts): Millis {
  if (request.method === "status") return STATUS_ANSWER_MS;
  if (request.method === "wait") return request.timeoutMs + ANSWER_MS;
  if (request.method === "fence") return ports.fencingLimit();
  if (isHostRequest(request)) return HOST_ANSWER_MS;
  return ANSWER_MS;
}

function noCoordinator(): ControlReply {
  return fail(
    "NO_DC",
    "there is no DC at the moment: nothing can be decided or changed",
    "an election takes well under a second; if this persists, `paceline status` shows what is missing",
  );
}
