import { SeededRandom } from "../../core/random.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis, WallTime } from "../../core/units.ts";
import type { FenceAgentFacts, FenceOperation } from "../../fencing/fence-types.ts";
import { Fencer } from "../../fencing/fencer.ts";
import { SelfFence } from "../../fencing/self-fence.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { WatchdogState } from "../../model/cluster/watchdog.ts";
import type { PendingProbes } from "../contracts/machine-inputs.ts";
import type { NodeFacts } from "../contracts/node-facts.ts";
import type { Coordination, NodeMessage } from "../contracts/node-message.ts";
import type { Respond } from "../contracts/replies.ts";
import { reasonNotToFence } from "../settings/fencing-priority.ts";
import { DeviceChecks } from "./device-checks.ts";
import { DeviceTrust } from "./device-trust.ts";
import { Liveness } from "./liveness.ts";
import { UnfinishedReboots } from "./unfinished-reboots.ts";

/** The answer to a request for a fencing, once the result is committed. */
export interface FencingAnswer {
  readonly ok: boolean;
  readonly confirmed: boolean;
  readonly device?: string;
  readonly detail: string;
  readonly durationMs: Millis;
}

export interface FencingWish {
  readonly key: string;
  readonly target: string;
  readonly operation: FenceOperation;
  readonly reason: string;
  readonly requestedBy: string;
  readonly timeoutMs: Millis;
  readonly delayMs?: Millis;
  readonly byHand?: boolean;
  /** With `on`: the plan wants the node let in. */
  readonly unfence?: boolean;
  readonly answer: (answer: FencingAnswer) => void;
}

export interface AskedFencing extends FencingWish {
  /** Of its record in the CIB. */
  readonly id: string;
  readonly startedAt: WallTime;
  /** The incarnation of the target that was known then. */
  readonly incarnation: number | undefined;
}

/** A device run for the coordinator, which gets the result under that key. */
interface OwnRun {
  readonly from: string;
  readonly by: Coordination;
  readonly key: string;
}

/** An order to start something, and whose it is. */
export interface HeldStart {
  readonly from: string;
  readonly message: Extract<NodeMessage, { t: "order" }>;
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
  /** Instead of `done`: the node came back before, and what is committed says nothing of it now. */
  readonly dropped: () => void;
  proposed: boolean;
  isBack: boolean;
  /** Plans that wanted the same before it was committed: they are answered with it. */
  readonly alsoAsked: ((answer: FencingAnswer) => void)[];
}

export type WordOfPeer = Extract<PeerEvent, { readonly kind: "peer-up" | "peer-advert" }>;

/** A member that was fenced, with the incarnation that is to have ended so. */
export interface FencedIncarnation {
  readonly incarnation: number;
  readonly record: FencingRecord;
  /** What it sent before has arrived by then. */
  readonly echoUntil: Instant;
  /** The failure detector has missed it by then, if it is off. */
  readonly silentBy: Instant;
  /** Its last word, unless it has fallen silent since. */
  said: WordOfPeer | undefined;
}

/**
 * What a node knows of fencing as the coordinator. The rules are in the functions below.
 *
 * Theory of operation: nothing is switched before it is committed that it will be. That proves that a
 * quorum is still there *after* the loss: a coordinator that was cut off itself loses the others one
 * by one, and for a moment believes that it has quorum without the first. Nothing starts on the strength of a fencing before its record is committed;
 * a later coordinator reads there that the node is off. The record holds until the node is a member
 * again in a later incarnation, which is recorded as well (`over`). A survivor without quorum (two nodes)
 * fences first, then counts the other as absent, and so can be elected and commit the record.
 */
export class FencingState {
  readonly fencer: Fencer;
  readonly checks = new DeviceChecks();
  readonly trust = new DeviceTrust();
  readonly liveness = new Liveness();
  readonly reboots = new UnfinishedReboots();
  readonly asked = new Map<string, AskedFencing>();
  readonly probes: PendingProbes = new Map();
  /** Questions to devices for which no person waits. */
  readonly routineProbes: PendingProbes = new Map();
  readonly uncommitted: Uncommitted[] = [];
  /** Requests by people to fence this node itself: the next DC carries them out. */
  readonly forSuccessor: ForSuccessor[] = [];
  /** Wishes that could not be committed for the moment. */
  readonly notBegun: AskedFencing[] = [];
  /** Failures in a row by target (`on TARGET`: of letting it in): how many, since when, and the id of their one record. */
  readonly failures = new Map<string, Failures>();
  /** This node was paused, and hears until then how things are. */
  unsureUntil: Instant = Number.NEGATIVE_INFINITY;
  /** Records whose end was proposed. */
  readonly ending = new Set<string>();
  /** Leaves that the CIB records, as last read: node to the incarnation that left. */
  readonly recordedLeaves = new Map<string, number>();
  /** Nodes that have joined since the last fencing of them began. */
  readonly joinedSince = new Set<string>();
  readonly fencedIncarnations = new Map<string, FencedIncarnation>();
  /** This node's own watchdog: who feeds it, and what came of arming it. */
  readonly selfFence = new SelfFence();
  watchdog: WatchdogState | undefined;
  /** What is not started before that watchdog is armed. */
  heldStarts: HeldStart[] = [];
  /** Waits for the watchdogs of others, by device run. */
  readonly waits = new Map<number, WatchdogWait>();
  readonly told = new Set<string>();
  /** What the metadata of the fence agents says, as far as it is known. */
  agentFacts: ReadonlyMap<string, FenceAgentFacts> = new Map();
  /** Calls that the node itself was asked to carry out, and those that were asked of this node. */
  readonly onTarget = new Map<number, string>();
  readonly ownRuns = new Map<number, OwnRun>();
  /** Nodes whose watchdogs the fencer counts on, as it was last told. */
  watchdogTargets = "";
  readonly startedAt: Instant;
  /** Which boot of the machine this is. */
  readonly boot: string;
  count = 0;
  retryAt: Instant | undefined;

  constructor(node: NodeFacts, seed: number, boot: string) {
    this.startedAt = node.now;
    this.boot = boot;
    this.fencer = new Fencer({
      random: new SeededRandom(seed),
      guard: (target) => reasonNotToFence(node.definition, node.view, target, this.fencer.busy()),
      isMember: (target) => node.members().has(target),
      isDistrusted: ({ device, target }) => this.trust.isDistrusted(node, device.name, target),
    });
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
      this.retryAt,
      first?.until,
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

/** A request that a successor is to answer. */
export interface ForSuccessor {
  readonly respond: Respond;
  /** Nobody took over: it is done here after all. */
  readonly here: () => void;
  readonly until: Instant;
}

/** The wait for one node to have been reset by its own watchdog. */
export interface WatchdogWait {
  readonly target: string;
  /** The incarnation that is to end, where it was a member when the wait was asked for. */
  readonly incarnation: number | undefined;
  /** Since when it is certain not to be fed. */
  since: Instant | undefined;
  /** It has answered that it will not feed its watchdog any more. */
  condemned: boolean;
}
