import type { CheckResult, CheckRun } from "../balancing/balancer-events.ts";
import type {
  NodeExit,
  NodeInput,
  NodeOutput,
  StoredWrite,
} from "../controller/contracts/node-io.ts";
import { fail, ok } from "../controller/contracts/replies.ts";
import { takeNext } from "../controller/joined-losses.ts";
import { errorText } from "../core/error-text.ts";
import type { Machine } from "../core/machine.ts";
import type { Note } from "../core/note.ts";
import type { Instant, Millis, WallTime } from "../core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../fencing/fence-types.ts";
import type { WatchdogOrder } from "../fencing/self-fence.ts";
import type { ProbeResult } from "../lrm/health-checks.ts";
import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
  StartedResource,
} from "../model/agents/operation.ts";
import type { MessagingCommand } from "../model/cluster/peer.ts";
import type { TieBreakerAnswer, TieBreakerAsk } from "../model/cluster/vote-register.ts";
import type { CheckSettings } from "../model/definition/definition.ts";
import type { PlannedDrill } from "../model/definition/drill-result.ts";
import type { GuardianHold } from "../model/definition/grace-period.ts";
import type { ForwardingTable } from "../model/network/forwarding.ts";
import type {
  ControlEvent,
  ControlReply,
  HostRequest,
  TimelineEntry,
} from "../model/reports/control.ts";

/** Performs the machine's outputs, with one method for each kind. A world omits the methods it cannot support. */
export interface World {
  /** Monotonic, in milliseconds. */
  now(): Instant;
  wall(): WallTime;
  messaging(command: MessagingCommand): void;
  beginDrill?(drill: PlannedDrill): void;
  cutOff?(forMs: Millis): void;
  persist(writes: readonly StoredWrite[]): Promise<void>;
  run(command: AgentCommand): Promise<AgentOutcome>;
  kill(runId: number): void;
  /** If omitted, every call of a fencing device fails. */
  runDevice?(command: DeviceCommand): Promise<DeviceOutcome>;
  killDevice?(runId: number): void;
  /** If omitted, the watchdog is never reported as armed. */
  watchdog?(order: WatchdogOrder): void;
  /** If omitted, every tie-breaker request fails. */
  askTieBreaker?(ask: TieBreakerAsk): Promise<TieBreakerAnswer>;
  readRoutes?(): void;
  /** Resolves with the result of the request. If omitted, every such request fails. */
  askHost?(request: HostRequest): Promise<unknown>;
  /** Probes a check once; resolves with the targets that answered, and never rejects. */
  probe(check: CheckSettings): Promise<ProbeResult>;
  /** If omitted, server checks never finish. */
  checkServer?(run: CheckRun): Promise<CheckResult>;
  forward?(table: ForwardingTable): void;
  reply(requestId: number, reply: ControlReply): void;
  guard(entries: readonly GuardEntry[], inactive: readonly string[]): void;
  guardHold(hold: GuardianHold): void;
  /** Records a started resource for the next daemon. */
  remember?(resource: string, started: StartedResource | undefined): void;
  /** Writes the files that outlast this daemon after a boot or a forced takeover. */
  takeover?(output: Extract<NodeOutput, { kind: "boot-wait-over" | "set-aside" }>): void;
  /** Sends an event to the subscribers of the control socket. */
  publish(event: ControlEvent): void;
  keepTimeline?(entries: readonly TimelineEntry[]): void;
  definition(committed: Extract<NodeOutput, { kind: "definition" }>): void;
  exit(exit: NodeExit): void;
  note(note: Note): void;
}

/**
 * The longest time between two beacons, which tell the messaging worker that the main loop is alive. It is a
 * quarter of the time after which the worker reports the loop as stuck. Each beacon wakes both threads.
 */
const BEACON_MS: Millis = 2_500;

/** The time slice for a long queue. Agents and sockets make progress only between slices. */
const TURN_MS: Millis = 20;

/** A tick this late is logged as a stall of the main loop. */
const LATE_MS: Millis = 1_000;

/**
 * The only event loop: feeds inputs to the machine one at a time, performs its outputs in order,
 * and keeps one real timer for `nextDeadline()`.
 */
export class Driver {
  readonly #machine: Machine<NodeInput, NodeOutput>;
  readonly #world: World;
  readonly #queue: NodeInput[] = [];
  #timer: NodeJS.Timeout | undefined;
  #timerAt: Instant = Number.POSITIVE_INFINITY;
  #beaconAt: Instant = Number.NEGATIVE_INFINITY;
  #soon: NodeJS.Immediate | undefined;
  /** The time spent since the driver last yielded to other callbacks. */
  #turnMs: Millis = 0;
  #isTickQueued = false;
  #draining = false;
  #stopped = false;

  constructor(machine: Machine<NodeInput, NodeOutput>, world: World) {
    this.#machine = machine;
    this.#world = world;
  }

  push(input: NodeInput): void {
    if (this.#stopped) return;
    this.#queue.push(input);
    if (!this.#draining && this.#soon === undefined) this.#drain();
  }

  /**
   * Processes the inputs at the end of this turn of the event loop. Node delivers up to a thousand messages of a
   * thread in a row (src/node_messaging.cc, MessagePort::OnMessage). If each were processed at once, replies that
   * cause further replies could starve timers and agents for minutes.
   */
  pushSoon(inputs: readonly NodeInput[]): void {
    this.#drainSoon();
    for (const input of inputs) this.#queue.push(input);
  }

  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#timer);
  }

  #drain(): void {
    if (this.#stopped || this.#queue.length === 0) return;
    this.#draining = true;
    const begin = this.#world.now();
    const end = begin + TURN_MS - this.#turnMs;
    try {
      this.#step({ kind: "clock", wall: this.#world.wall() });
      do {
        const input = takeNext(this.#queue)!;
        if (input.kind === "tick") this.#isTickQueued = false;
        this.#step(input);
        if (this.#stopped) return;
      } while (this.#queue.length > 0 && this.#world.now() < end);
    } finally {
      this.#draining = false;
    }
    // Results arrive as consecutive microtasks, and nothing is sent until the last one has run.
    this.#turnMs += this.#world.now() - begin;
    if (this.#queue.length > 0 || this.#turnMs >= TURN_MS) this.#drainSoon();
    this.#arm();
  }

  #drainSoon(): void {
    this.#soon ??= setImmediate(() => {
      this.#soon = undefined;
      this.#turnMs = 0;
      this.#drain();
    });
  }

  #step(input: NodeInput): void {
    for (const output of this.#machine.step(this.#world.now(), input)) this.#perform(output);
  }

  #arm(): void {
    const now = this.#world.now();
    if (now - this.#beaconAt >= BEACON_MS) {
      this.#beaconAt = now;
      this.#world.messaging({ kind: "main-alive" });
    }
    if (this.#isTickQueued) return;
    const at = Math.min(
      this.#machine.nextDeadline() ?? Number.POSITIVE_INFINITY,
      this.#beaconAt + BEACON_MS,
    );
    // An overdue timer is kept: the machine needs its tick even if it no longer reports that deadline.
    if (this.#timer !== undefined && (at === this.#timerAt || this.#timerAt <= now)) return;
    clearTimeout(this.#timer);
    this.#timerAt = at;
    this.#timer = setTimeout(() => this.#tick(), Math.max(0, Math.ceil(at - now)));
  }

  #tick(): void {
    this.#timer = undefined;
    const late = this.#world.now() - this.#timerAt;
    if (late > LATE_MS) {
      this.#world.note({
        kind: "note",
        level: "warn",
        event: "main-loop-late",
        message: `the main loop did not run for ${Math.round(late)} ms; heartbeats continued meanwhile`,
        fields: { ms: Math.round(late) },
      });
    }
    // Pending replies are processed first, so that a local delay does not time out other nodes.
    this.#isTickQueued = true;
    const heardUntil = this.#world.now();
    setImmediate(() => this.push({ kind: "tick", heardUntil }));
  }

  #perform(output: NodeOutput): void {
    const world = this.#world;
    switch (output.kind) {
      case "messaging":
        world.messaging(output.command);
        break;
      case "begin-drill":
      case "cut-off":
        this.#drill(output);
        break;
      case "persist":
        this.#persist(output.token, output.writes);
        break;
      case "run":
        this.#run(output.command);
        break;
      case "probe":
        this.#probe(output.check);
        break;
      case "check-server":
        this.#checkServer(output.run);
        break;
      case "forward":
        world.forward?.(output.table);
        break;
      case "kill":
        world.kill(output.runId);
        break;
      case "run-device":
        this.#runDevice(output.command);
        break;
      case "kill-device":
        world.killDevice?.(output.runId);
        break;
      case "watchdog":
        world.watchdog?.(output.order);
        break;
      case "read-routes":
        world.readRoutes?.();
        break;
      case "ask-host":
        this.#askHost(output);
        break;
      case "ask-tie-breaker":
        this.#askTieBreaker(output.ask);
        break;
      case "reply":
        world.reply(output.requestId, output.reply);
        break;
      case "changed":
        world.publish({ kind: "status-changed" });
        break;
      case "timeline":
      case "keep-timeline":
        this.#timeline(output);
        break;
      case "definition":
        world.definition(output);
        break;
      case "exit":
        world.exit(output);
        break;
      case "note":
        world.note(output);
        break;
      default:
        this.#writeFiles(output);
    }
  }

  /** Updates the files that outlast this daemon. */
  #writeFiles(
    output: Extract<
      NodeOutput,
      { kind: "guard" | "guard-hold" | "remember" | "boot-wait-over" | "set-aside" }
    >,
  ): void {
    if (output.kind === "guard") this.#world.guard(output.entries, output.inactive);
    else if (output.kind === "guard-hold") this.#world.guardHold(output.hold);
    else if (output.kind === "remember") this.#world.remember?.(output.resource, output.started);
    else this.#world.takeover?.(output);
  }

  #drill(output: Extract<NodeOutput, { kind: "begin-drill" | "cut-off" }>): void {
    if (output.kind === "cut-off") this.#world.cutOff?.(output.forMs);
    else this.#world.beginDrill?.(output.drill);
  }

  #timeline(output: Extract<NodeOutput, { kind: "timeline" | "keep-timeline" }>): void {
    if (output.kind === "keep-timeline") this.#world.keepTimeline?.(output.entries);
    else this.#world.publish({ kind: "timeline", entry: output.entry });
  }

  #persist(token: number, writes: readonly StoredWrite[]): void {
    this.#world.persist(writes).then(
      () => this.push({ kind: "stored", token }),
      (error: unknown) => this.push({ kind: "store-failed", token, message: errorText(error) }),
    );
  }

  #probe(check: CheckSettings): void {
    void this.#world
      .probe(check)
      .then((result) => this.push({ kind: "probed", check: check.name, ...result }));
  }

  #checkServer(run: CheckRun): void {
    void this.#world.checkServer?.(run).then((result) => {
      this.push({ kind: "server-checked", run, result });
    });
  }

  #runDevice(command: DeviceCommand): void {
    const { runId } = command;
    const failed = (detail: string) =>
      this.push({ kind: "device-done", runId, outcome: { ok: false, detail } });
    const run = this.#world.runDevice?.(command);
    if (run === undefined) {
      setImmediate(() => failed("this program does not support fencing devices"));
      return;
    }
    run.then(
      (outcome) => this.push({ kind: "device-done", runId, outcome }),
      (error: unknown) => failed(errorText(error)),
    );
  }

  #askHost({ id, request }: Extract<NodeOutput, { kind: "ask-host" }>): void {
    const result = this.#world.askHost?.(request) ?? Promise.reject(new Error("not supported"));
    void result
      .then(ok, (error: unknown) => fail("HOST_ERROR", errorText(error)))
      .then((reply) => this.push({ kind: "host-answer", id, reply }));
  }

  #askTieBreaker(ask: TieBreakerAsk): void {
    const { id } = ask;
    const answered = (answer: TieBreakerAnswer) =>
      this.push({ kind: "tie-breaker-answer", id, answer });
    const failed = (detail: string) => answered({ kind: "failed", detail });
    const question = this.#world.askTieBreaker?.(ask);
    if (question === undefined)
      setImmediate(() => failed("this program does not support tie-breakers"));
    else question.then(answered, (error: unknown) => failed(errorText(error)));
  }

  #run(command: AgentCommand): void {
    this.#world.run(command).then(
      (outcome) => this.push({ kind: "agent-done", runId: command.runId, outcome }),
      (error: unknown) =>
        this.push({
          kind: "agent-done",
          runId: command.runId,
          outcome: {
            rc: undefined,
            reason: "not-started",
            stdout: "",
            stderr: errorText(error),
            durationMs: 0,
          },
        }),
    );
  }
}
