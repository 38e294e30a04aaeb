import type { Logger } from "pino";
import type { CheckResult, CheckRun } from "../balancing/balancer-events.ts";
import type { NodeExit, NodeOutput, StoredWrite } from "../controller/contracts/node-io.ts";
import type { Note } from "../core/note.ts";
import type { Millis } from "../core/units.ts";
import { VERSION } from "../core/version.ts";
import type { DeviceCommand, DeviceOutcome, FenceAgentFacts } from "../fencing/fence-types.ts";
import type { WatchdogOrder } from "../fencing/self-fence.ts";
import type { AgentFileWatch } from "../io/agents/agent-file-watch.ts";
import type { AgentPaths } from "../io/agents/agent-lookup.ts";
import type { HelperPipe } from "../io/agents/helper-pipe.ts";
import { AlertSender } from "../io/alerts/alert-sender.ts";
import type { ControlSockets } from "../io/control/control-sockets.ts";
import type { AgentExecutor } from "../io/executor/agent-executor.ts";
import { FenceDeviceRunner } from "../io/fencing/fence-device-runner.ts";
import type { WatchdogDevice } from "../io/fencing/watchdog-device.ts";
import type { Forwarder } from "../io/forwarding/forwarder.ts";
import type { Guardian } from "../io/guardian/guardian.ts";
import type { RestartDeadline } from "../io/guardian/restart-deadline.ts";
import type { StartedResourcesFile } from "../io/guardian/started-resources-file.ts";
import type { HostLoad } from "../io/host/host-load.ts";
import { monotonic } from "../io/host/monotonic-clock.ts";
import type { NetworkWatch } from "../io/host/network-watch.ts";
import type { UnitWatch } from "../io/host/unit-watch.ts";
import { logNote } from "../io/log/log.ts";
import { readLog } from "../io/log/recent-log.ts";
import { beginDrill } from "../io/process/drill-process.ts";
import type { BootWaitFile } from "../io/storage/boot-wait-file.ts";
import type { FileStorage } from "../io/storage/file-storage.ts";
import { writeSavedState } from "../io/storage/saved-state-files.ts";
import type { TimelineFile } from "../io/storage/timeline-file.ts";
import type { MessagingWorker } from "../io/transport/messaging-worker.ts";
import type { ProbeResult } from "../lrm/health-checks.ts";
import { managedUnits } from "../model/agents/boot-services.ts";
import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
  StartedResource,
} from "../model/agents/operation.ts";
import type { MessagingCommand } from "../model/cluster/peer.ts";
import type { TieBreakerAnswer, TieBreakerAsk } from "../model/cluster/vote-register.ts";
import type { CheckSettings, Definition } from "../model/definition/definition.ts";
import type { PlannedDrill } from "../model/definition/drill-result.ts";
import type { GuardianHold } from "../model/definition/grace-period.ts";
import type { ForwardingTable } from "../model/network/forwarding.ts";
import type {
  ControlEvent,
  ControlReply,
  HostRequest,
  TimelineEntry,
} from "../model/reports/control.ts";
import type { ClusterKey } from "../wire/cluster-key.ts";
import type { TieBreakers } from "./arbiter/tie-breakers.ts";
import { DAEMON_EXIT } from "./common/exit-codes.ts";
import type { DefinitionFile } from "./definition/definition-file.ts";
import { DefinitionSync } from "./definition/definition-sync.ts";
import type { EditedFile } from "./definition/edited-file.ts";
import type { DrbdWatch } from "./drbd/drbd-watch.ts";
import type { World } from "./driver.ts";
import type { LocalProblems } from "./local-problems.ts";
import type { MonitoringLoader } from "./monitoring-loader.ts";
import type { OutputMask } from "./output-mask.ts";

export interface RealParts {
  readonly node: string;
  readonly runDir: string;
  readonly agentPaths: AgentPaths;
  readonly log: Logger;
  readonly file: DefinitionFile;
  readonly mask: OutputMask;
  readonly storage: FileStorage;
  readonly guardian: Guardian;
  readonly memory: StartedResourcesFile;
  readonly timeline: TimelineFile;
  readonly tieBreakers: TieBreakers;
  readonly restartDeadline: RestartDeadline;
  readonly bootWait: BootWaitFile;
  readonly editedFile: EditedFile;
  /** The earlier versions of the definition. */
  readonly history: () => readonly { readonly text: string }[];
  readonly finish: (exit: NodeExit) => void;
  readonly onFenceAgents: (facts: ReadonlyMap<string, FenceAgentFacts>) => void;
}

/** Performs a node's outputs on the real host. */
export class RealWorld implements World {
  readonly #parts: RealParts;
  readonly #replies = new Map<number, (reply: ControlReply) => void>();
  readonly #runs = new Map<number, (outcome: AgentOutcome) => void>();
  readonly #devices = new FenceDeviceRunner({
    onFacts: (facts) => this.#parts.onFenceAgents(facts),
  });
  readonly definitionSync: DefinitionSync;
  readonly mask: OutputMask;
  readonly alerts: AlertSender;
  #requestCount = 0;
  /** Counts down, because the ids of the LRM's runs are positive. */
  #checkRunId = 0;
  /** These are set during startup. Until then, outputs for them are ignored. */
  executor: AgentExecutor | undefined;
  messenger: MessagingWorker | undefined;
  server: ControlSockets | undefined;
  helpers: HelperPipe | undefined;
  watchdogDevice: WatchdogDevice | undefined;
  network: NetworkWatch | undefined;
  agentFiles: AgentFileWatch | undefined;
  drbd: DrbdWatch | undefined;
  units: UnitWatch | undefined;
  load: HostLoad | undefined;
  monitoring: MonitoringLoader | undefined;
  forwarder: Forwarder | undefined;
  localProblems: LocalProblems | undefined;

  constructor(parts: RealParts) {
    this.#parts = parts;
    this.mask = parts.mask;
    const warn = (message: string): void => parts.log.warn({ event: "alert" }, message);
    this.alerts = new AlertSender({ version: VERSION, warn });
    this.definitionSync = new DefinitionSync(parts.file, parts.editedFile, parts.log);
  }

  now(): number {
    return monotonic();
  }
  wall(): number {
    return Date.now();
  }

  /** Registers a request and returns the id under which the node will reply. */
  expectReply(resolve: (reply: ControlReply) => void): number {
    this.#requestCount += 1;
    this.#replies.set(this.#requestCount, resolve);
    return this.#requestCount;
  }

  agentDone(runId: number, outcome: AgentOutcome): void {
    const resolve = this.#runs.get(runId);
    this.#runs.delete(runId);
    resolve?.(outcome);
  }

  messaging(command: MessagingCommand): void {
    if (command.kind === "configure") {
      this.#parts.guardian.setGrace(guardianGraceMs(command.config.advertIntervalMs));
    }
    this.messenger?.post(command);
  }
  beginDrill(drill: PlannedDrill): void {
    const { log, runDir } = this.#parts;
    const tell = (what: string): void =>
      log.info({ event: "drill", drill: drill.name }, `the drill ${drill.name} ${what}`);
    tell("begins");
    beginDrill(runDir, drill, tell);
  }
  cutOff(forMs: Millis): void {
    this.messenger?.cutOff(forMs);
  }
  persist(writes: readonly StoredWrite[]): Promise<void> {
    return this.#parts.storage.persist(writes);
  }
  run(command: AgentCommand): Promise<AgentOutcome> {
    this.load?.agentRuns(this.now());
    return new Promise((resolve) => {
      this.#runs.set(command.runId, (outcome) => {
        this.#parts.guardian.follow("end", command);
        this.agentFiles?.ended(command, outcome);
        resolve(outcome);
      });
      this.#parts.guardian.follow("begin", command);
      this.executor?.run(command);
    });
  }
  async probe(check: CheckSettings): Promise<ProbeResult> {
    if (check.kind === "command") {
      const { complaintOf } = await import("../io/probes/command-probe.ts");
      const complaint = await complaintOf(
        check.command,
        { PACELINE_NODE: this.#parts.node },
        check.timeoutMs,
      );
      return complaint === undefined ? { passed: [""] } : { passed: [], complaint };
    }
    const { probeWithReasons } = await import("../io/probes/check-probe.ts");
    return await probeWithReasons(check);
  }
  async checkServer(run: CheckRun): Promise<CheckResult> {
    const { probeServer } = await import("../io/probes/server-probe.ts");
    return await probeServer(run);
  }
  watchdog(order: WatchdogOrder): void {
    this.watchdogDevice?.obey(order);
  }
  readRoutes(): void {
    this.network?.readRoutes();
  }
  forward(table: ForwardingTable): void {
    void this.forwarder?.apply(table);
  }
  setKeys(keys: readonly ClusterKey[]): void {
    this.messenger?.setKeys(keys);
    this.#parts.tieBreakers.setKeys(keys);
  }
  askTieBreaker(ask: TieBreakerAsk): Promise<TieBreakerAnswer> {
    return this.#parts.tieBreakers.ask(ask);
  }
  async askHost(request: HostRequest): Promise<unknown> {
    const { node, runDir, agentPaths: paths } = this.#parts;
    if (request.method === "log") return { text: await readLog(runDir, request.from, request.to) };
    const { checkSetups } = await import("./resource-checker.ts");
    const run = (command: Omit<AgentCommand, "runId">): Promise<AgentOutcome> =>
      new Promise((resolve) => {
        this.#checkRunId -= 1;
        this.#runs.set(this.#checkRunId, resolve);
        this.executor?.run({ ...command, runId: this.#checkRunId });
      });
    const { tryChecks } = await import("./check-trial.ts");
    const results = await Promise.all([
      checkSetups({ node, runDir, paths, run }, request.setups),
      tryChecks(node, request.checks ?? []),
    ]);
    return results.flat();
  }
  kill(runId: number): void {
    this.executor?.kill(runId);
  }
  runDevice(command: DeviceCommand): Promise<DeviceOutcome> {
    return this.#devices.run(command);
  }
  /** Reads the metadata of the definition's fence agents, which says whether they unfence. */
  learnFenceAgents({ fencing }: Definition): void {
    const agents = new Set(fencing.devices.map((device) => device.agent));
    const installed = [...agents].filter((agent) => agent.startsWith("fence_"));
    if (installed.length === 0) return;
    void this.#devices.facts(installed).then(this.#parts.onFenceAgents);
  }
  killDevice(runId: number): void {
    this.#devices.kill(runId);
  }
  reply(requestId: number, reply: ControlReply): void {
    this.#replies.get(requestId)?.(reply);
    this.#replies.delete(requestId);
  }
  guardHold(hold: GuardianHold): void {
    this.#parts.guardian.setHold(hold);
  }
  guard(entries: readonly GuardEntry[], inactive: readonly string[]): void {
    this.#parts.guardian.update(entries, inactive);
    this.executor?.renewAddresses(entries);
  }
  remember(resource: string, started: StartedResource | undefined): void {
    this.#parts.memory.remember(resource, started);
  }
  takeover(output: Extract<NodeOutput, { kind: "boot-wait-over" | "set-aside" }>): void {
    if (output.kind === "boot-wait-over") {
      this.#parts.bootWait.end();
      return;
    }
    const problem = writeSavedState(output.directory, output.state);
    if (problem !== undefined) this.#parts.log.error({ event: "state-set-aside" }, problem);
  }
  publish(event: ControlEvent): void {
    this.server?.publish(this.mask.data(event));
    this.monitoring?.changed();
  }
  keepTimeline(entries: readonly TimelineEntry[]): void {
    this.#parts.timeline.keep(this.mask.data(entries));
  }
  async closeTimeline(isInGoodOrder: boolean): Promise<void> {
    await this.#parts.timeline.close(isInGoodOrder ? this.wall() : undefined);
  }
  definition(committed: Extract<NodeOutput, { kind: "definition" }>): void {
    const { tieBreakers } = this.#parts;
    const { definition } = committed;
    this.mask.learn(committed.text);
    if (definition !== undefined) {
      this.alerts.configure(definition.alerts);
      tieBreakers.configure(definition);
      this.learnFenceAgents(definition);
      void this.server?.allow(definition.access ?? {});
      this.monitoring?.configure(definition);
      this.forwarder?.configure(definition);
      this.units?.configure(managedUnits(definition.policy));
      this.localProblems?.nodes(definition.nodes);
      this.localProblems?.disks(definition);
      this.localProblems?.files(definition);
      this.drbd?.configure(definition);
    }
    this.definitionSync.update({ ...committed, history: this.#parts.history() });
  }
  exit(exit: NodeExit): void {
    const { code, guardMs, isAwaited, seats = [] } = exit;
    if (guardMs !== undefined) {
      if (isAwaited) this.#parts.restartDeadline.save(monotonic() + guardMs, seats);
      this.#parts.guardian.setGrace(guardMs);
      this.watchdogDevice?.expectRestart(guardMs);
    }
    if (code === DAEMON_EXIT.ok) this.#parts.editedFile.stopped();
    this.#parts.finish(exit);
  }
  note(note: Note): void {
    logNote(this.#parts.log, note);
  }
}

/**
 * The addresses must be gone before the others take over: a silent node is missed after 1.5 intervals,
 * counted from the last heartbeat that the guardian sent, and taking an address down takes some 20 ms.
 */
export function guardianGraceMs(advertIntervalMs: Millis): Millis {
  return Math.max(5, advertIntervalMs * 1.4 - 20);
}
