import { isRecorded, recordOf } from "../../cib/record-access.ts";
import type { RecordRow } from "../../cib/record-row.ts";
import { RECORDS } from "../../cib/records.ts";
import type { Instant } from "../../core/units.ts";
import type { SelfFence } from "../../fencing/self-fence.ts";
import { watchdogWords } from "../../model/cluster/watchdog-finding.ts";
import { watchdogTimes } from "../../model/cluster/watchdog-times.ts";
import type { ControlReply } from "../../model/reports/control.ts";
import type { FencingReport, StatusReport } from "../../model/reports/status-report.ts";
import { coordinatorOf, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { NodeMessage } from "../contracts/node-message.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { watchdogTargets, watchdogWait } from "../settings/fencer-settings.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import type { StaleCopies } from "./stale-copies.ts";

/** The facts from other parts on which the feeding depends. */
export type WatchdogCircumstances = () => {
  /** The peers have said goodbye, so none takes over. */
  readonly havePeersLeft: boolean;
  /** This node waits to join, and could not stop its resources. */
  readonly isStuckOutside: boolean;
  /** A start waits for the watchdog. */
  readonly isAwaited: boolean;
};

interface OwnWatchdogDeps {
  readonly node: ThisNode;
  readonly executor: OrderExecutor;
  readonly selfFence: SelfFence;
  readonly boot: string;
  readonly circumstances: WatchdogCircumstances;
  readonly stale: StaleCopies;
}

/** Tells the watchdog's machine the facts, and publishes its promise. */
export class OwnWatchdog {
  readonly #node: ThisNode;
  readonly #executor: OrderExecutor;
  readonly #selfFence: SelfFence;
  readonly #boot: string;
  readonly #circumstances: WatchdogCircumstances;
  readonly #stale: StaleCopies;
  /** Set once this node is to leave with active resources: the rest of the leave, until it has been called. */
  #afterDisarming: (() => void)[] | undefined;
  /** This node stops its resources, because it cannot record that its watchdog is unavailable. */
  #stopsForWatchdog = false;

  constructor(deps: OwnWatchdogDeps) {
    this.#node = deps.node;
    this.#executor = deps.executor;
    this.#selfFence = deps.selfFence;
    this.#boot = deps.boot;
    this.#circumstances = deps.circumstances;
    this.#stale = deps.stale;
  }

  reconcile(): void {
    const node = this.#node;
    const executor = this.#executor;
    const { definition } = node;
    const selfFence = this.#selfFence;
    const afterDisarming = this.#afterDisarming;
    if (definition.choices.fencingEnabled) publishChange(node, RECORDS.bootId, this.#boot);
    const wait = watchdogWait(definition);
    if (wait === 0 && selfFence.state === "off" && selfFence.device === undefined) return;
    const { havePeersLeft, isStuckOutside, isAwaited } = this.#circumstances();
    const isActive = executor.activeResources().length > 0;
    const isArmed = isRecordedAsArmed(node);
    node.events.add("selfFence", {
      kind: "facts",
      fireMs: watchdogTimes(wait, definition.messaging.advertIntervalMs)?.fireMs,
      quorate: isQuorate(node),
      idle: !isActive && executor.load() === 0,
      runsNothing: !isActive,
      asked: isAwaited || this.#stale.isCountedOff,
      isInGrace: node.isInGrace,
      // A DC that has heard this node's report relies on the reset.
      servesDc: executor.servesDc || isStuckOutside,
      leavesActive: afterDisarming !== undefined,
      isRecorded: isArmed,
      havePeersLeft,
    });
    if (!isArmed || !isActive) afterDisarming?.shift()?.();
    // The node can neither keep its promise nor withdraw it, so its peers will take over.
    const isStranded = selfFence.state === "starving" && !selfFence.isCondemned && isArmed;
    const mustStop = isStranded && selfFence.promisedMs === 0;
    if (mustStop && !this.#stopsForWatchdog) {
      const reason =
        "the other nodes rely on its watchdog, and it has no quorum to record a disarming";
      node.events.add("lrm", { kind: "stop-all", reason, isUrgent: true });
    }
    this.#stopsForWatchdog = mustStop;
  }

  /** Publishes the state of the watchdog, which the DC commits. */
  publish(): void {
    const { promisedMs, device } = this.#selfFence;
    if (device === undefined) return;
    const { finding } = device;
    publishChange(
      this.#node,
      RECORDS.watchdogBusy,
      finding.code === "BUSY" ? finding.path : undefined,
    );
    publishChange(this.#node, RECORDS.ownWatchdog, promisedMs);
  }

  /** Calls `leave` once no other node relies on the watchdog for resources that stay active here. */
  leaveWhenDisarmed(leave: () => void): void {
    if (watchdogWait(this.#node.definition) === 0 || this.#executor.activeResources().length === 0)
      leave();
    else this.#afterDisarming = [leave];
  }

  /**
   * Whether resources may start here: the CIB must have the result of the arming. A side without quorum can commit
   * nothing, and starts resources unless the CIB promises more than the watchdog does.
   */
  mayStart(): boolean {
    const node = this.#node;
    const { definition } = node;
    const wait = watchdogWait(definition);
    const { advertIntervalMs } = definition.messaging;
    if (wait === 0 || watchdogTimes(wait, advertIntervalMs) === undefined) return true;
    const { promisedMs, state } = this.#selfFence;
    if (promisedMs === undefined || state === "off") return false;
    if (this.#executor.servesDc)
      return isRecorded(node.cib, RECORDS.watchdog, node.self, promisedMs);
    return promisedMs > 0 || !isRecordedAsArmed(node);
  }

  /** Handles the DC's order to self-fence: stops feeding the watchdog and confirms that. */
  ordered(from: string, message: Extract<NodeMessage, { t: "self-fence" }>): void {
    const node = this.#node;
    if (from !== coordinatorOf(node) || message.by.acting || message.by.term < this.#executor.term)
      return;
    const ok = (this.#selfFence.promisedMs ?? 0) > 0;
    if (ok) node.events.add("selfFence", { kind: "condemned", reason: message.reason });
    node.send(from, { t: "done", by: message.by, key: message.key, ok });
  }

  /** The watchdog section of `status`; empty if watchdogs are not used. */
  report(): Pick<FencingReport, "watchdog"> {
    const waitMs = watchdogWait(this.#node.definition);
    if (waitMs === 0) return {};
    const { state, device } = this.#selfFence;
    const here =
      device === undefined
        ? "not armed: this node has not had quorum yet"
        : watchdogWords(device.finding);
    const limit = device?.how === "hardware" && { restartMs: device.fireMs };
    return { watchdog: { waitMs, here, state, counted: watchdogTargets(this.#node), ...limit } };
  }

  /** Replaces the DC's watchdog in a status reply with that of this node. */
  withOwnReport(reply: ControlReply): ControlReply {
    if (!reply.ok) return reply;
    const report = reply.result as StatusReport;
    const own = { ...report.fencing, ...this.report() };
    return { ok: true, result: { ...report, fencing: own } };
  }

  tick(): void {
    this.#node.events.add("selfFence", { kind: "tick" });
  }

  nextDeadline(): Instant | undefined {
    return this.#selfFence.nextDeadline();
  }
}

function publishChange<Value>(
  node: ThisNode,
  record: RecordRow<Value, "transient">,
  value: Value | undefined,
): void {
  if (node.records.publish(record, value)) node.out.push({ kind: "changed" });
}

function isRecordedAsArmed(node: NodeFacts): boolean {
  return (
    watchdogWait(node.definition) > 0 && (recordOf(node.cib, RECORDS.watchdog, node.self) ?? 0) > 0
  );
}
