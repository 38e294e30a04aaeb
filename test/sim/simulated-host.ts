import type { NodeExit } from "../../src/controller/contracts/node-io.ts";
import type { Instant, Millis, WallTime } from "../../src/core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../../src/fencing/fence-types.ts";
import type { AnnouncedRestart } from "../../src/io/guardian/restart-deadline.ts";
import type { StartedResource } from "../../src/model/agents/operation.ts";
import type { TieBreakerAnswer } from "../../src/model/cluster/vote-register.ts";
import { NO_HOLD } from "../../src/model/definition/grace-period.ts";
import type { ForwardingTable } from "../../src/model/network/forwarding.ts";
import type { ControlReply, ControlRequest } from "../../src/model/reports/control.ts";
import { forwardedByKernel } from "../support/kernel-answer.ts";
import type { AgentWorld } from "./agent-world.ts";
import { InvariantViolation } from "./checkers/checker.ts";
import type { ComposedDaemon, DaemonInput, DaemonOutput } from "./composed-daemon.ts";
import type { CrashingDisk } from "./crashing-disk.ts";
import { DaemonProcess } from "./daemon-process.ts";
import { HostFile } from "./host-file.ts";
import type { HostNetwork } from "./host-network.ts";
import type { HostParts } from "./host-parts.ts";
import type { NodeClock } from "./node-clock.ts";
import { SimulatedGuardian } from "./simulated-guardian.ts";
import { SimulatedWatchdog } from "./simulated-watchdog.ts";
import { addressIn } from "./things.ts";
import { describeNote, isDefect } from "./trace.ts";

/** Exit code that says "do not restart me" (SuccessExitStatus of the unit). */
const STAY_DOWN = 100;

/** RestartSec of the unit. */
const RESTART_MS: Millis = 100;

/** A machine that was reset by its watchdog is up again after so long. */
const RESET_BOOT_MS: Millis = 20_000;
/** How long a server takes to answer a check. */
const SERVER_MS: Millis = 3;

/**
 * One machine: power, a disk, resources, and a daemon that may crash, hang or be restarted. It carries
 * out what that daemon wants.
 */
export class SimulatedHost {
  readonly name: string;
  readonly clock: NodeClock;
  readonly disk: CrashingDisk;
  readonly world: AgentWorld;
  readonly network: HostNetwork;
  /** Names of servers that this host does not reach. */
  readonly unreachable = new Set<string>();
  /** The table last written to the kernel; it outlives the daemon. */
  forwarded: ForwardingTable | undefined;
  readonly #parts: HostParts;
  readonly #process: DaemonProcess;
  boots = 0;
  #isOn = true;
  #incarnation = 0;
  #requestId = 0;
  #isNetworkToBeTold = false;
  /** The last daemon said that it would be back by then, and left its seats. */
  #awaited: AnnouncedRestart = {};
  /** While the daemon is being upgraded: after so long the new one starts. */
  #upgradeMs: Millis | undefined;
  readonly #deviceCalls = new Map<number, () => void>();
  readonly #replies = new Map<number, (reply: ControlReply) => void>();
  /** Those that this host's daemons were to begin. */
  readonly drills: string[] = [];
  /** Hardware: it outlives the daemon. */
  readonly watchdog = new SimulatedWatchdog({
    after: (ms, act) => this.#parts.queue.after(ms, act),
    armed: (state) => this.#process.after(1, () => this.deliver({ kind: "watchdog-state", state })),
    reset: () => {
      this.#tell(() => "the watchdog resets the machine");
      this.powerOff();
      this.powerOn(RESET_BOOT_MS);
    },
  });
  readonly #guardian = new SimulatedGuardian({
    mayStop: () => this.daemon === undefined && this.#isOn,
    stop: (entry) => {
      this.#tell(() => `guardian stops ${entry.resource}`);
      this.world.stopGuarded(entry);
      this.#parts.onEvent({ kind: "guardian-stop", entry });
    },
  });
  /** The run directory: what was started here. It goes with the power, as all that was started does. */
  readonly started = new Map<string, StartedResource>();
  /** The run directory: no daemon has caught up since the power came on. */
  hasBooted = true;
  /** The reason for the daemon's last exit. */
  exitReason: string | undefined;
  readonly #file = new HostFile();

  constructor(parts: HostParts) {
    this.name = parts.name;
    this.clock = parts.clock;
    this.disk = parts.disk;
    this.world = parts.world;
    this.network = parts.network;
    this.#parts = parts;
    this.#process = new DaemonProcess({ ...parts, perform: (output) => this.#perform(output) });
  }

  /** The cluster.yaml of this host, once the daemon has written one. */
  get definitionText(): string | undefined {
    return this.#file.text;
  }
  set definitionText(text: string | undefined) {
    this.#file.text = text;
  }

  /** Somebody edits the file, if there is one. */
  editDefinition(change: (text: string) => string): void {
    if (this.#file.text !== undefined) this.#file.text = change(this.#file.text);
  }

  get isOn(): boolean {
    return this.#isOn;
  }
  get daemon(): ComposedDaemon | undefined {
    return this.#process.daemon;
  }
  get isPaused(): boolean {
    return this.#process.isPaused;
  }
  get incarnation(): number {
    return this.#incarnation;
  }

  /** Virtual time, which no daemon ever sees. */
  trueTime(): Instant {
    return this.#parts.queue.now;
  }

  /** The host's monotonic time. */
  now(): Instant {
    return this.#process.now();
  }

  wall(): WallTime {
    return this.clock.wall(this.#parts.queue.now);
  }

  // --- life of the daemon ---

  /** When its daemon started, and ended, last: by no clock of any host. */
  startedAt = 0;
  endedAt = 0;

  startDaemon(): void {
    if (!this.#isOn || this.daemon !== undefined) return;
    this.startedAt = this.#parts.queue.now;
    this.#incarnation = Math.max(this.#incarnation + 1, this.clock.wall(this.#parts.queue.now));
    this.#tell(() => `daemon starts, incarnation ${this.#incarnation}`);
    this.exitReason = undefined;
    this.#guardian.hold = NO_HOLD;
    this.#file.noticeEdit();
    this.#process.begin(this.#parts.factory(this, this.#incarnation));
    this.tellNetwork();
  }

  /** The kernel tells of interfaces and addresses, a moment later and all of them. */
  tellNetwork(): void {
    if (this.#isNetworkToBeTold || this.daemon === undefined) return;
    this.#isNetworkToBeTold = true;
    this.#process.after(1, () => {
      this.#isNetworkToBeTold = false;
      const addresses = [...this.world.things().keys()].flatMap((thing) => addressIn(thing) ?? []);
      this.deliver({ kind: "network", state: this.network.state(addresses) });
    });
  }

  /** SIGKILL: resources stay, unsynced writes may be lost, the guardian takes notice. */
  crashDaemon(): void {
    if (this.daemon === undefined) return;
    this.#tell(() => "daemon crashes");
    this.#endDaemon();
    this.#watchOverGuarded();
  }

  /** The guardian stops what the dead daemon left, unless it is back in time. */
  #watchOverGuarded(guardMs: Millis = this.#parts.guardGraceMs): void {
    const { isCutOff, afterCrashMs } = this.#guardian.hold;
    const graceMs = isCutOff ? 0 : guardMs;
    this.#process.after(graceMs, () => this.#guardian.stop("quick"));
    this.#process.after(Math.max(graceMs, afterCrashMs), () => this.#guardian.stop("held"));
  }

  #endDaemon(): void {
    const { daemon } = this;
    if (daemon !== undefined) this.endedAt = this.#parts.queue.now;
    this.#process.end();
    this.#isNetworkToBeTold = false;
    this.disk.crash();
    this.world.orphanRuns();
    this.#replies.clear();
    this.#deviceCalls.clear();
    if (daemon !== undefined) this.#parts.onEvent({ kind: "daemon-ended", daemon });
  }

  /** Takes the restart deadline that the previous daemon left for the next one. */
  awaited(): AnnouncedRestart {
    const awaited = this.#awaited;
    this.#awaited = {};
    return awaited;
  }

  /** SIGUSR2: the daemon ends and leaves its resources running; the new one starts in a moment. */
  upgradeDaemon(afterMs: Millis): void {
    if (this.daemon === undefined) return;
    this.#tell(() => "daemon is upgraded");
    this.#upgradeMs = afterMs;
    this.deliver({ kind: "shutdown", mode: "stop" });
  }

  /** The disk is replaced by an empty one, or by an earlier copy; only while no daemon uses it. */
  loseDisk(copy?: ReadonlyMap<string, Uint8Array>): void {
    this.#tell(() => (copy === undefined ? "disk lost" : "disk restored from a backup"));
    this.disk.replace(copy);
    this.#parts.onEvent({ kind: "disk-lost" });
  }

  powerOff(): void {
    if (!this.#isOn) return;
    this.#tell(() => "power off");
    this.#isOn = false;
    this.#guardian.entries = [];
    this.watchdog.off();
    this.#endDaemon();
    this.world.clear();
    this.started.clear();
    this.hasBooted = true;
    this.#parts.onEvent({ kind: "power-off" });
  }

  /** Power on; the daemon comes up after the time that booting takes. */
  powerOn(bootMs: Millis): void {
    if (this.#isOn) return;
    this.#tell(() => "power on");
    this.#isOn = true;
    this.boots += 1;
    this.#process.after(bootMs, () => this.startDaemon());
  }

  // --- faults of the process ---

  pause(forMs: Millis): void {
    this.#process.pause(forMs);
  }
  resume(): void {
    this.#process.resume();
  }
  blockMain(forMs: Millis): void {
    this.#process.blockMain(forMs);
  }
  unblockMain(): void {
    this.#process.unblockMain();
  }

  // --- what the daemon takes and gives ---

  /** Hands the daemon an input, if there is a daemon. */
  deliver(input: DaemonInput): void {
    this.#process.deliver(input);
  }

  request(request: ControlRequest, onReply: (reply: ControlReply) => void): void {
    if (this.daemon === undefined) return;
    const requestId = ++this.#requestId;
    this.#replies.set(requestId, onReply);
    this.deliver({ kind: "request", requestId, request });
  }

  #perform(output: DaemonOutput): void {
    switch (output.kind) {
      case "transmit":
        this.#parts.transmit(this.name, output);
        break;
      case "host-probe":
        this.#parts.probeHost(this.name, output);
        break;
      case "persist": {
        const { token, writes } = output;
        this.disk.write(
          writes,
          () => this.deliver({ kind: "stored", token }),
          (message) => this.deliver({ kind: "store-failed", token, message }),
        );
        break;
      }
      case "run": {
        const { command } = output;
        this.#tell(() => `runs ${command.action} ${command.resource} (${command.runId})`);
        this.world.run(command, (outcome) => {
          this.#tell(
            () => `${command.action} ${command.resource}: ${outcome.reason} ${outcome.rc}`,
          );
          this.deliver({ kind: "agent-done", runId: command.runId, outcome });
        });
        break;
      }
      case "kill":
        this.world.killRun(output.runId);
        break;
      case "run-device":
        this.#callDevice(output.command);
        break;
      case "kill-device":
        this.#deviceCalls.get(output.runId)?.();
        this.#deviceCalls.delete(output.runId);
        break;
      case "check-server": {
        const { run } = output;
        const result = { ok: !this.unreachable.has(run.server.name) };
        this.#process.after(SERVER_MS, () => this.deliver({ kind: "server-checked", run, result }));
        break;
      }
      case "forward":
        this.forwarded = output.table;
        if (output.table.services.length > 0) {
          this.#process.after(SERVER_MS, () => this.deliver(forwardedByKernel(output.table)));
        }
        break;
      case "watchdog":
        this.watchdog.obey(output.order);
        break;
      case "ask-tie-breaker": {
        const { ask } = output;
        const done = this.#process.inThisLife((answer: TieBreakerAnswer) =>
          this.deliver({ kind: "tie-breaker-answer", id: ask.id, answer }),
        );
        this.#parts.askTieBreaker(this.name, ask, done);
        break;
      }
      case "reply":
        this.#replies.get(output.requestId)?.(output.reply);
        this.#replies.delete(output.requestId);
        break;
      case "guard-hold":
        this.#guardian.hold = output.hold;
        break;
      case "guard":
        this.#guardian.entries = output.entries;
        break;
      case "remember":
        if (output.started === undefined) this.started.delete(output.resource);
        else this.started.set(output.resource, output.started);
        break;
      case "boot-wait-over":
        this.hasBooted = false;
        break;
      case "begin-drill":
        this.drills.push(output.drill.name);
        break;
      case "definition":
        this.#tell(
          () => `definition ${output.version} ${output.isCurrent ? "arrives" : "is known"}`,
        );
        if (output.isCurrent && this.#file.replace(output.text)) this.#applyEdit(output.version);
        break;
      case "exit":
        this.#tell(() => `daemon exits (${output.code}): ${output.reason}`);
        if (output.isAwaited === true) {
          const { guardMs = 0, seats = [] } = output;
          this.#awaited = { awaitedUntil: this.now() + guardMs, seats };
        }
        this.#exit(output);
        break;
      case "note":
        if (output.level !== "debug") this.#tell(() => describeNote(output));
        if (isDefect(output)) {
          throw new InvariantViolation("defect", this.#parts.queue.now, describeNote(output));
        }
        break;
    }
  }

  /** As `edited-file.ts` does: there may be no coordinator yet. */
  #applyEdit(baseVersion: number, tries = 20): void {
    const text = this.definitionText!;
    this.#tell(() => "applies the edited file");
    this.request({ method: "config-apply", text, author: "root", baseVersion }, (reply) => {
      const mayRetry = !reply.ok && ["NO_DC", "NOT_QUORATE"].includes(reply.code) && tries > 1;
      if (mayRetry) this.#process.after(3_000, () => this.#applyEdit(baseVersion, tries - 1));
    });
  }

  #callDevice(command: DeviceCommand): void {
    const { runId, device, action } = command;
    this.#tell(() => `calls ${device}: ${action} (${runId})`);
    const done = this.#process.inThisLife((outcome: DeviceOutcome) => {
      const { ok, power, detail } = outcome;
      this.#tell(() => `${device} ${action}: ${ok ? (power ?? "done") : detail} (${runId})`);
      this.#deviceCalls.delete(runId);
      this.deliver({ kind: "device-done", runId, outcome });
    });
    this.#deviceCalls.set(runId, this.#parts.callDevice(this.name, command, done));
  }

  /** The service manager starts a daemon again that failed, unless it asks to stay down. */
  #exit({ code, reason, hasLeft, guardMs }: NodeExit): void {
    this.exitReason = reason;
    this.#endDaemon();
    if (!hasLeft) this.#watchOverGuarded(guardMs);
    const isUpgraded = !hasLeft && this.#upgradeMs !== undefined;
    const afterMs = isUpgraded ? (this.#upgradeMs ?? 0) : RESTART_MS;
    this.#upgradeMs = undefined;
    if (!isUpgraded && (code === 0 || code === STAY_DOWN)) return;
    this.#process.after(afterMs, () => this.startDaemon());
  }

  #tell(what: () => string): void {
    this.#parts.trace.tell(this.name, what);
  }
}
