import { checkOverride } from "../../cib/override-check.ts";
import { Timers } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import {
  type CibCommand,
  type CibResult,
  isServerOverride,
  type Override,
} from "../../model/cluster/cib.ts";
import type { ControlReply, ControlRequest } from "../../model/reports/control.ts";
import { explainReport } from "../../model/reports/explain-report.ts";
import type { Plan } from "../../model/reports/plan.ts";
import type { Question } from "../contracts/coordinator-ports.ts";
import type { RequestInput } from "../contracts/machine-inputs.ts";
import { fail, notQuorate, notReady, ok, type Respond } from "../contracts/replies.ts";
import { DefinitionRequests } from "./definition-requests.ts";
import { ForecastRequests } from "./forecast-requests.ts";
import type { PlannedChanges, RequestPorts } from "./handler-ports.ts";
import { readLocally } from "./local-reads.ts";
import { RecordRequests } from "./record-requests.ts";
import { TicketRequests } from "./ticket-requests.ts";

/** Requests that wait for a plan; more are refused. */
const QUESTIONS_MAX = 100;

/**
 * Answers control requests on the DC: reads at once, writes when a quorum has committed them, and `wait` when the
 * cluster has settled.
 */
export class RequestHandler {
  readonly #ports: RequestPorts;
  readonly #waits = new Map<string, Respond>();
  /** The requests that wait for a plan. */
  readonly #questions = new Set<Respond>();
  readonly #timers = new Timers();
  readonly #definitions: DefinitionRequests;
  readonly #tickets: TicketRequests;
  readonly #records: RecordRequests;
  readonly #forecasts: ForecastRequests;
  #counter = 0;

  constructor(ports: RequestPorts) {
    this.#ports = ports;
    const requests: PlannedChanges = {
      ports,
      whatIf: (...args) => this.#whatIf(...args),
      commit: (...args) => this.#commit(...args),
    };
    this.#definitions = new DefinitionRequests(requests);
    this.#tickets = new TicketRequests(requests);
    this.#forecasts = new ForecastRequests(requests);
    this.#records = new RecordRequests(ports);
  }

  nextDeadline(): Instant | undefined {
    return this.#timers.next();
  }

  /** Whether a `wait` request is pending. */
  get isWaitedFor(): boolean {
    return this.#waits.size > 0;
  }

  step(now: Instant, input: RequestInput): void {
    switch (input.kind) {
      case "tick":
        this.#tick(now);
        break;
      case "handle":
        this.#handle(now, input.request, input.respond);
        break;
      case "settled":
        this.#settled();
        break;
      case "close":
        this.#close();
        break;
    }
  }

  #handle(now: Instant, request: ControlRequest, respond: Respond): void {
    const ports = this.#ports;
    switch (request.method) {
      case "status":
        this.#forecasts.status(respond);
        break;
      case "config-show":
      case "config-history":
      case "timeline":
      case "fence-history":
        respond(readLocally(ports, request));
        break;
      case "config-apply":
        this.#definitions.apply(request, respond);
        break;
      case "config-rollback":
        this.#definitions.rollback(request, respond);
        break;
      case "override-set":
        this.#setOverride(request.override, respond);
        break;
      case "override-remove":
        this.#removeOverrides(request.ids, respond);
        break;
      case "cleanup":
        ports.cleanup(request, respond);
        break;
      case "confirm-stopped":
        if (!ports.quorate) respond(notQuorate());
        else respond(ok({ confirmed: ports.confirmStopped(request.ids, request.author) }));
        break;
      case "fail":
        ports.fail(request, respond);
        break;
      case "explain":
        this.#whatIf(ports.statusQuestion(), respond, (plan) =>
          respond(explanation(plan, request.resource, (names) => ports.lastRuns(names))),
        );
        break;
      case "what-if":
        this.#forecasts.whatIf(request, respond);
        break;
      case "simulate":
        this.#forecasts.simulate(request, respond);
        break;
      case "wait":
        this.#wait(now, request.timeoutMs, respond);
        break;
      case "fence":
        ports.fence(request, respond);
        break;
      case "acknowledge-state":
        ports.acknowledgeState(request, respond);
        break;
      case "drill":
        ports.drill(request, respond);
        break;
      case "ticket":
        this.#tickets.change(request, respond);
        break;
      case "attribute":
        ports.attribute(request, respond);
        break;
      case "record":
        this.#records.handle(request, respond);
        break;
      default:
        // A node of a later release forwarded this request, and must not be left waiting.
        respond(
          fail("UNSUPPORTED", "the DC runs an earlier release, which does not know that request"),
        );
    }
  }

  #settled(): void {
    for (const [name, respond] of this.#waits) {
      this.#timers.clear(name);
      respond(ok({ settled: true }));
    }
    this.#waits.clear();
  }

  #tick(now: Instant): void {
    for (const name of this.#timers.takeExpired(now)) {
      this.#waits.get(name)?.(
        fail(
          "TIMED_OUT",
          "the cluster has not settled in that time",
          "see `paceline status`: it shows the operations that are running or waiting",
        ),
      );
      this.#waits.delete(name);
    }
  }

  #close(): void {
    const waiting = [...this.#waits.values(), ...this.#questions];
    for (const name of this.#waits.keys()) this.#timers.clear(name);
    this.#waits.clear();
    this.#questions.clear();
    this.#tickets.close();
    this.#records.close();
    this.#ports.dropQuestions();
    for (const respond of waiting) {
      respond(fail("NO_DC", "the DC changed while waiting", "try again"));
    }
  }

  #whatIf(question: Question, respond: Respond, then: (plan: Plan | undefined) => void): void {
    if (this.#questions.size >= QUESTIONS_MAX) {
      respond(fail("BUSY", "too many requests are waiting for a plan", "try again soon"));
      return;
    }
    this.#questions.add(respond);
    this.#ports.whatIf(question, (plan) => {
      this.#questions.delete(respond);
      then(plan);
    });
  }

  #wait(now: Instant, timeoutMs: number, respond: Respond): void {
    if (this.#ports.settled()) {
      respond(ok({ settled: true }));
      return;
    }
    this.#counter += 1;
    const name = `wait-${this.#counter}`;
    this.#waits.set(name, respond);
    this.#timers.set(name, now + timeoutMs);
  }

  #setOverride(wanted: Omit<Override, "at">, respond: Respond): void {
    const ports = this.#ports;
    const override: Override = { ...wanted, at: ports.wall() };
    const problem = checkOverride(ports.definition(), override, ports.wall());
    if (problem !== undefined) {
      respond(fail(problem.code, problem.message, problem.hint));
      return;
    }
    const commit = (plan?: Plan): void => {
      const changes = plan?.summary ?? [];
      this.#commit({ kind: "set-override", override }, respond, () => ({ override, changes }));
    };
    // The override of a server is not part of the policy, so there is nothing to plan.
    if (isServerOverride(override.kind)) commit();
    else this.#whatIf({ policy: ports.withOverride(override) }, respond, commit);
  }

  /** Even "nothing to remove" needs a commit, because the local CIB may be outdated. */
  #removeOverrides(ids: readonly string[], respond: Respond): void {
    const answer: Respond = (reply) => {
      const none = !reply.ok && reply.code === "UNKNOWN_OVERRIDE";
      respond(none ? ok({ removed: [] }) : reply);
    };
    this.#commit({ kind: "remove-overrides", ids }, answer, (result) => ({
      removed: result.removed ?? [],
    }));
  }

  #commit(
    command: CibCommand,
    respond: Respond,
    answer: (result: Extract<CibResult, { ok: true }>) => unknown,
  ): void {
    if (!this.#ports.quorate) {
      respond(notQuorate());
      return;
    }
    this.#ports.propose(command, (result) => {
      respond(result.ok ? ok(answer(result)) : fail(result.code, result.message));
    });
  }
}

function explanation(
  plan: Plan | undefined,
  resource: string | undefined,
  runsOf: RequestPorts["lastRuns"],
): ControlReply {
  if (plan === undefined) return notReady();
  const report = explainReport(plan, resource);
  if (report !== undefined) {
    return ok({ ...report, runs: runsOf(report.placements.map((each) => each.resource)) });
  }
  return fail("UNKNOWN_RESOURCE", `there is no resource ${resource}`, "see `paceline status`");
}
