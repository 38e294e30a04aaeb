import { note } from "../../core/note.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";
import type { DeviceMessage } from "../contracts/device-message.ts";
import type { Coordination } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { DeviceCallers, failuresText, isOrder } from "./device-callers.ts";

/** These agents test, or listen on, the node that runs them. */
const LOCAL_AGENTS = /^fence_(heuristics_|kdump$)/;

/** A member's answer may take this much longer than the call. */
const ANSWER_MS: Millis = 5_000;

/** The wait for a member to confirm a cancellation, or to notice that it has lost this node. */
const CANCEL_MS: Millis = 2_000;

/** A call that is cancelled after this time counts against its caller. */
const SLOW_MS: Millis = 2_000;

/** After this time a failed order is not passed on. It may have taken effect, so the fencer reads the state first. */
const PASS_ON_MS: Millis = 10_000;

/** A call is not passed on to a node that has failed this recently, because BMCs lock out after many bad logins. */
const REST_MS: Millis = 30_000;

interface Attempt {
  readonly caller: string;
  readonly incarnation: number | undefined;
  readonly by: Coordination | undefined;
  readonly since: Instant;
}

interface Call {
  readonly command: DeviceCommand;
  /** The only node that may make the call. */
  readonly via: string | undefined;
  readonly since: Instant;
  readonly failures: (DeviceOutcome & { readonly caller: string })[];
  attempt: Attempt | undefined;
}

/**
 * Runs each device call of the fencer on the node that is most likely to reach the device, and passes a failed
 * call on to the next. The sequence, its verification and the limit on calls per device remain with the fencer.
 * `DelegatedCalls` is the other end.
 */
export class DeviceCalls {
  readonly #node: ThisNode;
  readonly callers = new DeviceCallers();
  readonly #calls = new Map<string, Call>();
  /** Cancelled calls that may still run on a member. Their devices get no other call. */
  readonly #ending = new Map<string, { readonly device: string; readonly until: Instant }>();
  /** By target and device: the node whose `off` succeeded in the present fencing. */
  readonly #switchedBy = new Map<string, Map<string, string>>();

  constructor(node: ThisNode) {
    this.#node = node;
  }

  nextDeadline(): Instant | undefined {
    const answers = [...this.#calls.values()].map(answerDue);
    return earliest([...answers, ...[...this.#ending.values()].map(({ until }) => until)]);
  }

  run(command: DeviceCommand, wanted: string | undefined): void {
    const node = this.#node;
    const via =
      wanted ?? (command.onTarget || LOCAL_AGENTS.test(command.agent) ? node.self : undefined);
    const call: Call = { command, via, since: node.now, failures: [], attempt: undefined };
    this.#calls.set(keyOf(node, command.runId), call);
    this.#start(call);
  }

  kill(runId: number): void {
    const node = this.#node;
    const call = this.#calls.get(keyOf(node, runId));
    this.#calls.delete(keyOf(node, runId));
    if (call?.attempt === undefined) return;
    const { caller, since } = call.attempt;
    if (node.now - since >= Math.min(SLOW_MS, call.command.timeoutMs / 2))
      this.callers.record(node.now, call.command, caller, "slow");
    this.#cancel(call.command, caller);
  }

  /** Takes the result of a local process. */
  done(runId: number, outcome: DeviceOutcome): void {
    this.receive(this.#node.self, {
      t: "device",
      key: keyOf(this.#node, runId),
      step: "result",
      outcome,
    });
  }

  receive(from: string, message: DeviceMessage): void {
    const { key } = message;
    if (message.step === "result") this.#ending.delete(`${from} ${key}`);
    const call = this.#calls.get(key);
    if (call?.attempt?.caller !== from) return;
    if (message.step === "result") this.#answered(call, from, message.outcome);
    else if (message.step === "ready") this.#node.send(from, { t: "device", key, step: "go" });
  }

  fencingEnded(target: string): void {
    this.#switchedBy.delete(target);
  }

  reconcile(): void {
    for (const [key, { until }] of this.#ending)
      if (until <= this.#node.now) this.#ending.delete(key);
    for (const call of this.#calls.values()) {
      const { attempt, command } = call;
      const detail = reasonToAbandon(this.#node, call);
      if (attempt === undefined) this.#start(call);
      else if (detail !== undefined) {
        this.#cancel(command, attempt.caller);
        this.#answered(call, attempt.caller, { ok: false, detail });
      }
    }
  }

  #cancel({ runId, device }: DeviceCommand, caller: string): void {
    const node = this.#node;
    if (caller === node.self) {
      node.out.push({ kind: "kill-device", runId });
      return;
    }
    const key = keyOf(node, runId);
    const until = node.now + CANCEL_MS + node.definition.messaging.advertIntervalMs;
    this.#ending.set(`${caller} ${key}`, { device, until });
    node.send(caller, { t: "device", key, step: "cancel" });
  }

  #start(call: Call): void {
    const node = this.#node;
    const { command, failures } = call;
    const { device, action, target, runId } = command;
    const caller = this.#nextCaller(call);
    if (caller === undefined) {
      this.#finish(call, failureOf(node, call));
      return;
    }
    if ([...this.#ending.values()].some((each) => each.device === device)) return;
    const by = caller === node.self ? undefined : node.by;
    call.attempt = { caller, incarnation: node.members().get(caller), by, since: node.now };
    if (by === undefined) node.out.push({ kind: "run-device", command });
    else node.send(caller, { t: "device", key: keyOf(node, runId), step: "call", by, command });
    if (by === undefined || !isOrder(command)) return;
    const why = failures.length === 0 ? "" : ` after a failure: ${failuresText(failures)}`;
    const message = `${caller} calls ${device} for the ${action} of ${target}${why}`;
    node.out.push(note("info", "fencing-delegated", message, { target, device, caller }));
  }

  #nextCaller({ command, via, since, failures }: Call): string | undefined {
    const node = this.#node;
    // A node can unfence itself.
    const own = command.action === "on" && command.target === node.self ? [node.self] : [];
    const ranked = [...own, ...this.callers.ranked(node, command)];
    if (via !== undefined) {
      return failures.length === 0 && (via === node.self || ranked.includes(via)) ? via : undefined;
    }
    if (failures.length === 0)
      return ranked.find((name) => name === this.#switcher(command)) ?? ranked[0];
    if (isOrder(command) && node.now - since > PASS_ON_MS) return undefined;
    const untried = ranked.filter((name) => failures.every(({ caller }) => caller !== name));
    return untried.find((name) => !this.callers.hasFailed(command, name, node.now - REST_MS));
  }

  #switcher({ target, device }: DeviceCommand): string | undefined {
    return this.#switchedBy.get(target)?.get(device);
  }

  #answered(call: Call, caller: string, said: DeviceOutcome): void {
    const { command } = call;
    const { target, device, action, agent } = command;
    const switcher = this.#switcher(command) ?? caller;
    // Exit code 2, or no answer to ssh, also results on a node that cannot use the device at all.
    const isWeak = said.power === "off" && (said.isAmbiguous || agent === "ssh");
    const outcome: DeviceOutcome =
      isWeak && switcher !== caller
        ? { ok: false, detail: `only ${switcher}, which gave the order, can verify it` }
        : said;
    const hasAnswered = outcome.ok || outcome.unsupported === true;
    this.callers.record(this.#node.now, command, caller, hasAnswered ? "answered" : "failed");
    call.attempt = undefined;
    if (outcome.ok && action === "off") {
      this.#switchedBy.set(target, new Map(this.#switchedBy.get(target)).set(device, caller));
    }
    if (hasAnswered) this.#finish(call, outcome);
    else {
      call.failures.push({ ...outcome, caller });
      this.#start(call);
    }
  }

  #finish({ command: { runId } }: Call, outcome: DeviceOutcome): void {
    this.#calls.delete(keyOf(this.#node, runId));
    this.#node.events.add("fencer", { kind: "device-done", runId, outcome });
  }
}

/** Run ids begin again in each incarnation. */
function keyOf({ incarnation }: ThisNode, runId: number): string {
  return `${incarnation}/${runId}`;
}

function answerDue({ attempt, command }: Call): Instant | undefined {
  return attempt?.by && attempt.since + command.timeoutMs + ANSWER_MS;
}

function reasonToAbandon(node: ThisNode, call: Call): string | undefined {
  if (call.attempt?.by === undefined) return undefined;
  const { caller, incarnation, by } = call.attempt;
  if (node.members().get(caller) !== incarnation) return `${caller} was lost during the call`;
  if (by.term !== node.by?.term || by.acting !== node.by.acting)
    return "the DC changed during the call";
  return node.now >= answerDue(call)! ? `${caller} did not report the result` : undefined;
}

function failureOf(node: ThisNode, { via, failures }: Call): DeviceOutcome {
  if (failures[0] === undefined) return { ok: false, detail: `${via} is no longer a member` };
  const { caller, ...first } = failures[0];
  if (via !== undefined || (failures.length === 1 && caller === node.self)) return first;
  return {
    ...first,
    detail: failuresText(failures),
    permanent: failures.every(({ permanent }) => permanent),
  };
}
