import { SeededRandom } from "../../core/random.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis, WallTime } from "../../core/units.ts";
import type { FenceAgentFacts, FenceOperation } from "../../fencing/fence-types.ts";
import { Fencer } from "../../fencing/fencer.ts";
import { SelfFence } from "../../fencing/self-fence.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { PendingProbes } from "../contracts/machine-inputs.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "../contracts/node-message.ts";
import type { Respond } from "../contracts/replies.ts";
import { reasonNotToFence } from "../settings/fencing-priority.ts";
import { DelegatedCalls } from "./delegated-calls.ts";
import { DeviceCalls } from "./device-calls.ts";
import { DeviceChecks } from "./device-checks.ts";
import { DeviceTrust } from "./device-trust.ts";
import { FencingOrder } from "./fencing-order.ts";
import { FencingTurns } from "./fencing-turns.ts";
import { Liveness } from "./liveness.ts";
import { ManualTurns } from "./manual-turns.ts";
import { OffTimes } from "./off-times.ts";
import { Overlaps } from "./overlaps.ts";
import { StaleCopies } from "./stale-copies.ts";
import { UnfinishedReboots } from "./unfinished-reboots.ts";

/** The answer to a request for a fencing, once the result is committed. */
export interface FencingAnswer {
  readonly ok: boolean;
  readonly confirmed: boolean;
  readonly device?: string;
  readonly detail: string;
  readonly durationMs: Millis;
  /** There is no result, because this node lost the DC role. */
  readonly isInterrupted?: boolean;
}

export interface FencingRequest {
  readonly key: string;
  readonly target: string;
  readonly operation: FenceOperation;
  readonly reason: string;
  readonly requestedBy: string;
  readonly timeoutMs: Millis;
  readonly delayMs?: Millis;
  readonly byHand?: boolean;
  /** With `on`: the plan unfences the node. */
  readonly unfence?: boolean;
  readonly answer: (answer: FencingAnswer) => void;
  /** Receives a success at once. `answer` follows only if this node can commit it. */
  readonly beforeCommit?: (answer: FencingAnswer) => void;
}

export interface PendingFencing extends FencingRequest {
  /** The fencer has the request. */
  isOrdered?: true;
  /** It began under an earlier role of this node. */
  readonly isCarried?: true;
  /** The id of the record in the CIB. */
  readonly id: string;
  readonly startedAt: WallTime;
  /** The target's incarnation at the time of the request. */
  readonly incarnation: number | undefined;
}

/** A device call on behalf of the DC, which receives the result under `key`. */
interface OwnRun {
  readonly from: string;
  readonly by: Coordination;
  readonly key: string;
}

interface Failures {
  readonly count: number;
  readonly id: string;
  readonly since: WallTime;
  readonly detail: string;
}

/** A success that is not in the CIB yet. */
export interface Uncommitted {
  readonly record: FencingRecord;
  readonly done: () => void;
  /** Called instead of `done` if the node returned before the commit, which makes the result obsolete. */
  readonly dropped: () => void;
  proposed: boolean;
  isBack: boolean;
  /** Requests for the same fencing that arrived before the commit and share its result. */
  readonly alsoAsked: ((answer: FencingAnswer) => void)[];
}

export type PeerHeardEvent = Extract<PeerEvent, { readonly kind: "peer-up" | "peer-advert" }>;

/** The incarnation of a member that a fencing should have ended. */
export interface FencedIncarnation {
  readonly incarnation: number;
  readonly record: FencingRecord;
  /** Frames sent before the fencing have arrived by this time. */
  readonly echoUntil: Instant;
  /** If the node is off, the failure detector has noticed by this time. */
  readonly silentBy: Instant;
  /** The node's last event, unless it has fallen silent since. */
  said: PeerHeardEvent | undefined;
}

/**
 * The fencing state of a node. The functions in this folder implement the rules.
 *
 * Theory of operation: the intent to fence is committed before any device is switched. This proves that the DC
 * still has quorum *after* the loss: an isolated DC loses its peers one by one, and briefly believes that it has
 * quorum without the first.
 *
 * No recovery starts until the result is committed, so a later DC also knows that the node is off. The record
 * applies until the node is a member again in a later incarnation, which is recorded too (`over`).
 *
 * A survivor without quorum (two nodes) fences first and then counts the other node as absent, so that it can be
 * elected and commit the record.
 */
export class FencingState {
  readonly fencer: Fencer;
  readonly calls = new DeviceCalls();
  /** Negative run ids cannot collide with those of the fencer. */
  readonly delegated: DelegatedCalls = new DelegatedCalls(() => -++this.count);
  readonly checks = new DeviceChecks();
  readonly trust = new DeviceTrust();
  readonly liveness = new Liveness();
  readonly reboots = new UnfinishedReboots();
  readonly order = new FencingOrder();
  readonly turns = new FencingTurns();
  readonly manualTurns = new ManualTurns(this.turns);
  readonly offTimes = new OffTimes();
  readonly asked = new Map<string, PendingFencing>();
  readonly probes: PendingProbes = new Map();
  /** Device queries that no operator is waiting for. */
  readonly routineProbes: PendingProbes = new Map();
  readonly uncommitted: Uncommitted[] = [];
  /** Operators' requests to fence this node, which the next DC carries out. */
  readonly forSuccessor: ForSuccessor[] = [];
  /** Replies to operators, for results that may never be committed. */
  readonly lateReplies: { readonly at: Instant; readonly send: () => void }[] = [];
  /** Requests whose intent could not be committed yet. */
  readonly notBegun: PendingFencing[] = [];
  /** Consecutive failures by target (`on TARGET` for unfencing), with the id of their shared record. */
  readonly failures = new Map<string, Failures>();
  /** After a local pause, this node listens until this time before it fences. */
  unsureUntil: Instant = Number.NEGATIVE_INFINITY;
  /** Records whose end was proposed. */
  readonly ending = new Set<string>();
  /** Leaves that the CIB records, as last read: node to the incarnation that left. */
  readonly recordedLeaves = new Map<string, number>();
  /** Nodes that have joined since the last fencing of them began. */
  readonly joinedSince = new Set<string>();
  readonly fencedIncarnations = new Map<string, FencedIncarnation>();
  /** The machine that feeds this node's watchdog. */
  readonly selfFence = new SelfFence();
  /** Set once this node is to leave with active resources: the rest of the leave, until it has been called. */
  afterDisarming: (() => void)[] | undefined;
  /** This node stops its resources, because it cannot record that its watchdog is unavailable. */
  stopsForWatchdog = false;
  readonly stale = new StaleCopies();
  readonly overlaps = new Overlaps();
  /** On the DC: the members that are recorded as off. */
  readonly returned = new Map<string, ReturnedNode>();
  /** For lost nodes that are being fenced: the time since which their watchdogs have not been fed. */
  readonly unfedSince = new Map<string, Instant>();
  waitsSettledAt: Instant = Number.NEGATIVE_INFINITY;
  /** Waits for the watchdogs of others, by device run. */
  readonly waits = new Map<number, WatchdogWait>();
  readonly told = new Set<string>();
  /** The metadata of the fence agents, as far as it has been read. */
  agentFacts: ReadonlyMap<string, FenceAgentFacts> = new Map();
  /** Device calls delegated to their targets, and those delegated to this node. */
  readonly onTarget = new Map<number, string>();
  readonly ownRuns = new Map<number, OwnRun>();
  /** The nodes with a usable watchdog, as last passed to the fencer. */
  watchdogTargets = "";
  readonly startedAt: Instant;
  /** The boot id of this host. */
  readonly boot: string;
  count = 0;
  retryAt: Instant | undefined;

  constructor(node: NodeFacts, seed: number, boot: string) {
    this.startedAt = node.now;
    this.boot = boot;
    this.fencer = new Fencer({
      random: new SeededRandom(seed),
      guard: (target) => this.#guard(node, target),
      nextTurn: (target) => this.#nextTurn(node, target),
      isMember: (target) => node.members().has(target),
      isDistrusted: ({ device, target }) => this.trust.isDistrusted(node, device.name, target),
    });
  }

  /** A node with stale copies is fenced even if that costs the quorum. Otherwise it would stop them, which writes. */
  #guard(node: NodeFacts, target: string): string | undefined {
    if (this.returned.get(target)?.course === "fence") return undefined;
    return reasonNotToFence(node.definition, node.view, target, this.fencer.busy());
  }

  /** A former DC gives no further orders, unless it needs them for quorum. */
  #nextTurn(node: NodeFacts, target: string): Instant {
    const byHand = [...this.asked.values()].filter((each) => each.target === target && each.byHand);
    if (byHand.length === 0) return this.turns.next(node, target);
    const mayOrder =
      isDc(node) ||
      node.view?.quorum.needsDismissal.includes(target) ||
      byHand.some(({ isCarried }) => !isCarried);
    return mayOrder ? this.turns.next(node, target) : Number.POSITIVE_INFINITY;
  }

  /** Some request waits for its result, a result for its commit, or a node for its power. */
  get isBusy(): boolean {
    if (this.fencer.switching().length > 0) return true;
    return this.asked.size > 0 || this.probes.size > 0 || this.uncommitted.length > 0;
  }

  nextDeadline(): Instant | undefined {
    const [first] = this.forSuccessor;
    const echoes = [...this.fencedIncarnations.values()].map(
      ({ said, silentBy }) => said && silentBy,
    );
    const routine = [this.checks.dueAt, this.reboots.dueAt, this.liveness.nextDeadline()];
    return earliest([
      this.fencer.nextDeadline(),
      this.calls.nextDeadline(),
      this.delegated.nextDeadline(),
      this.manualTurns.nextDeadline(),
      this.retryAt,
      first?.until,
      this.lateReplies[0]?.at,
      this.stale.nextDeadline(),
      ...[...this.returned.values()].map(({ askAt }) => askAt),
      ...echoes,
      ...routine,
    ]);
  }
}

export function makeFencingState(node: NodeFacts, boot: string): FencingState {
  const { self, incarnation } = node;
  let seed = incarnation;
  for (const letter of self) seed = (seed * 31 + (letter.codePointAt(0) ?? 0)) % 0x1f_ffff_ffff;
  return new FencingState(node, seed, boot);
}

/** A request that is left to the next DC. */
export interface ForSuccessor {
  readonly respond: Respond;
  /** Handles the request on this node if no successor takes over. */
  readonly here: () => void;
  readonly until: Instant;
}

/** The wait for one node to have been reset by its own watchdog. */
export interface WatchdogWait {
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

/** A member whose fencing record is still open. */
export interface ReturnedNode {
  /** The id of that record. */
  readonly id: string;
  readonly incarnation: number;
  readonly since: Instant;
  askAt: Instant;
  answer?: Extract<NodeMessage, { t: "still-active" }>;
  /** How its stale copies are to end, once that is decided. */
  course?: "fence" | "stop" | undefined;
}
