import { reportOf } from "../../cib/record-access.ts";
import { RECORDS } from "../../cib/records.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant } from "../../core/units.ts";
import type { DeviceCommand, DeviceOutcome } from "../../fencing/fence-types.ts";
import type { Fencer } from "../../fencing/fencer.ts";
import { isDc, isQuorate, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { lostAt } from "../grace/silences.ts";
import { WATCHDOG, watchdogTargets, watchdogWait } from "../settings/fencer-settings.ts";
import type { CollectedStatus } from "../state/collected-status.ts";
import { fencedBoot, recordMembers } from "./member-records.ts";
import type { OpenFencings } from "./open-fencings.ts";

const ACK = "self-fence:";

/** The wait for one node to have been reset by its own watchdog. */
interface WatchdogWait {
  readonly target: string;
  /** The incarnation to end, if one was heard. */
  readonly incarnation: number | undefined;
  /** The time since which the watchdog has certainly not been fed. */
  since: Instant | undefined;
  /** The target has confirmed that it stopped feeding its watchdog. */
  condemned: boolean;
  /** The boot id of that incarnation. */
  boot?: string | undefined;
  /** The wait has not been examined yet. */
  isNew: boolean;
}

interface WatchdogFencingDeps {
  readonly node: ThisNode;
  readonly status: CollectedStatus;
  readonly open: OpenFencings;
  readonly fencer: Fencer;
}

/** The waits for the watchdogs of other nodes, which the fencer calls like a device. */
export class WatchdogFencing {
  readonly #node: ThisNode;
  readonly #status: CollectedStatus;
  readonly #open: OpenFencings;
  readonly #fencer: Fencer;
  /** By device run. */
  readonly #waits = new Map<number, WatchdogWait>();
  /** For lost nodes that are being fenced: the time since which their watchdogs have not been fed. */
  readonly #unfedSince = new Map<string, Instant>();
  /** The keys of the orders to self-fence that have been sent. */
  readonly #told = new Set<string>();
  /** Deadlines up to this time have been acted on. */
  #settledAt: Instant = Number.NEGATIVE_INFINITY;

  constructor(deps: WatchdogFencingDeps) {
    this.#node = deps.node;
    this.#status = deps.status;
    this.#open = deps.open;
    this.#fencer = deps.fencer;
  }

  reconcile(): void {
    const node = this.#node;
    if (isDc(node)) recordMembers(node, this.#status);
    const targets = watchdogTargets(node);
    this.#settledAt = node.now;
    this.#waitBesideDevices(targets);
    for (const [runId, waiting] of [...this.#waits]) {
      const outcome = outcomeOf(node, this.#status, waiting);
      if (outcome !== undefined) this.#end(runId, outcome);
      else if (isPresent(node, waiting)) this.#condemn(runId, waiting.target);
    }
  }

  /**
   * A lost node starves its watchdog whatever the devices do, so the wait counts from the first device call. When it is
   * over, the remaining devices are skipped. That does not apply to a member, which feeds its watchdog until it is told
   * otherwise, or to an operator's request, which is meant for the devices.
   */
  #waitBesideDevices(targets: readonly string[]): void {
    const node = this.#node;
    const unfedSince = this.#unfedSince;
    const lost = this.#open
      .all()
      .filter(
        ({ target, operation, byHand }) =>
          isDc(node) &&
          operation !== "on" &&
          !byHand &&
          targets.includes(target) &&
          !node.members().has(target) &&
          this.#fencer.switching().includes(target),
      );
    for (const name of unfedSince.keys()) {
      if (!lost.some(({ target }) => target === name)) unfedSince.delete(name);
    }
    for (const { target } of lost) {
      const since = Math.max(
        unfedSince.get(target) ?? node.now,
        lostAt(node, node.silenceOf(target)),
      );
      unfedSince.set(target, since);
      const isCalled = [...this.#waits.values()].some((each) => each.target === target);
      if (!isCalled && node.now >= since + watchdogWait(node.definition))
        node.events.add("fencer", { kind: "watchdog-expired", target });
    }
  }

  /** Handles a call of the watchdog pseudo-device; returns false for real devices. */
  call(command: DeviceCommand): boolean {
    const node = this.#node;
    if (command.agent !== WATCHDOG) return false;
    const { runId, target, action } = command;
    const incarnation = node.members().get(target) ?? node.incarnations.get(target);
    const boot = fencedBoot(node, { target, incarnation });
    const since = this.#unfedSince.get(target);
    this.#waits.set(runId, { target, incarnation, boot, since, condemned: false, isNew: true });
    if (action !== "off") this.#end(runId, failure("a watchdog can only reset its own node"));
    return true;
  }

  /** Orders a member to self-fence, once. */
  #condemn(runId: number, target: string): void {
    const node = this.#node;
    const by = node.by;
    const key = `${ACK}${runId}`;
    if (by === undefined || this.#told.has(key)) return;
    this.#told.add(key);
    if (target === node.self)
      node.events.add("selfFence", {
        kind: "condemned",
        reason: "it is the DC, and is to be fenced",
      });
    else node.send(target, { t: "self-fence", by, key, reason: `${node.self} fences it` });
  }

  /** Handles a self-fence reply; returns false for other messages. */
  answered(key: string, ok: boolean): boolean {
    if (!key.startsWith(ACK)) return false;
    const runId = Number(key.slice(ACK.length));
    const waiting = this.#waits.get(runId);
    if (waiting === undefined) return true;
    if (ok) waiting.condemned = true;
    else
      this.#end(runId, {
        ok: false,
        detail: `${waiting.target} has no armed watchdog`,
      });
    return true;
  }

  #end(runId: number, outcome: DeviceOutcome): void {
    if (!this.#waits.delete(runId)) return;
    this.#told.delete(`${ACK}${runId}`);
    this.#node.events.add("fencer", { kind: "device-done", runId, outcome });
  }

  /** When the next wait is over. */
  nextDeadline(): Instant | undefined {
    if (this.#waits.size + this.#unfedSince.size === 0) return undefined;
    const waits = [...this.#waits.values()];
    if (waits.some(({ isNew }) => isNew)) return this.#node.now;
    const begins = [...this.#unfedSince.values(), ...waits.flatMap(({ since }) => since ?? [])];
    const ends = begins.map((since) => since + watchdogWait(this.#node.definition));
    return earliest(ends.filter((at) => at > this.#settledAt));
  }

  /** Returns false if the run is not a wait. */
  cancel(runId: number): boolean {
    return this.#waits.delete(runId);
  }
}

/** A wait begins when the node leaves the view or confirms that it stopped feeding its watchdog. */
function outcomeOf(
  node: ThisNode,
  status: CollectedStatus,
  waiting: WatchdogWait,
): DeviceOutcome | undefined {
  const { target, incarnation, condemned: isCondemned } = waiting;
  const wait = watchdogWait(node.definition);
  const member = node.members().get(target);
  const boot = reportOf(status.get(target)?.attributes, RECORDS.bootId);
  waiting.isNew = false;
  if (member === incarnation) waiting.boot = boot ?? waiting.boot;
  // Waiting proves nothing without quorum: the other side may have it and keep feeding its watchdogs.
  if (!isQuorate(node) && target !== node.self) {
    waiting.since = undefined;
    // The reset of one of two nodes suspends the quorum until the tie-breaker has answered.
    if (node.view?.quorum.reason === "tie-break-unknown") return undefined;
    return failure(`this side has no quorum: the watchdog of ${target} is fed`);
  }
  if (!watchdogTargets(node).includes(target))
    return failure(`${target} has no armed watchdog that resets it in time`);
  if (status.departure(target) === "left" && !isCondemned)
    return failure(`${target} disarmed its watchdog when it left the cluster`);
  if (member !== undefined && incarnation !== undefined && member > incarnation) {
    if (status.get(target) === undefined) return undefined;
    return boot !== undefined && boot === waiting.boot
      ? failure(`${target} was not reset: its daemon restarted, and feeds the watchdog again`)
      : { ok: true, detail: `${target} was reset, and runs again` };
  }
  if (member !== undefined && !isCondemned) {
    if (waiting.since === undefined) return undefined;
    return failure(`${target} came back before its watchdog expired`);
  }
  waiting.since ??= node.now;
  // A silent node feeds its watchdog until its grace ends, whoever asked for the fencing and when.
  if (!isCondemned) waiting.since = Math.max(waiting.since, lostAt(node, node.silenceOf(target)));
  if (node.now < waiting.since + wait) return undefined;
  if (member !== undefined)
    return failure(
      `${target} still answers after ${wait / 1_000} s: its watchdog has not reset it`,
    );
  const detail = `${wait / 1_000} s have passed without quorum for ${target}: its watchdog has reset it`;
  return { ok: true, detail };
}

function isPresent(node: NodeFacts, { target, incarnation }: WatchdogWait): boolean {
  return incarnation !== undefined && node.members().get(target) === incarnation;
}

function failure(detail: string): DeviceOutcome {
  return { ok: false, permanent: true, detail };
}
