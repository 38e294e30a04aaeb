import { SeededRandom } from "../../core/random.ts";
import type { Instant } from "../../core/units.ts";
import type { FencerOutput } from "../../fencing/fence-types.ts";
import { Fencer } from "../../fencing/fencer.ts";
import { SelfFence } from "../../fencing/self-fence.ts";
import type { Membership } from "../../membership/membership.ts";
import { isDc, type NodeFacts } from "../contracts/node-facts.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import type { ActiveDefinition } from "../definition/active-definition.ts";
import type { Coordinator } from "../planning/coordinator.ts";
import { reasonNotToFence } from "../settings/fencing-priority.ts";
import type { OrderExecutor } from "../state/order-executor.ts";
import { ClusterFencing } from "./cluster-fencing.ts";
import { DcHandover } from "./dc-handover.ts";
import { DelegatedCalls } from "./delegated-calls.ts";
import { Departures } from "./departures.ts";
import { DeviceCalls } from "./device-calls.ts";
import { DeviceChecks } from "./device-checks.ts";
import { DeviceQueries } from "./device-queries.ts";
import { DeviceTrust } from "./device-trust.ts";
import { FenceAgents } from "./fence-agents.ts";
import { FencedPeers } from "./fenced-peers.ts";
import { FencingDelays } from "./fencing-delays.ts";
import { FencingFailures } from "./fencing-failures.ts";
import { FencingResults } from "./fencing-results.ts";
import { FencingTurns } from "./fencing-turns.ts";
import { Serials } from "./fencing-types.ts";
import { Liveness } from "./liveness.ts";
import { ManualTurns } from "./manual-turns.ts";
import { NodeUnfencing } from "./node-unfencing.ts";
import { OffTimes } from "./off-times.ts";
import { OpenFencings } from "./open-fencings.ts";
import { Overlaps } from "./overlaps.ts";
import { OwnWatchdog, type WatchdogCircumstances } from "./own-watchdog.ts";
import { ReturnedNodes } from "./returned-nodes.ts";
import { StaleCopies } from "./stale-copies.ts";
import { UnfinishedReboots } from "./unfinished-reboots.ts";
import { WatchdogFencing } from "./watchdog-fencing.ts";

export interface FencingDeps {
  readonly node: ThisNode;
  readonly membership: Membership;
  readonly activeDefinition: ActiveDefinition;
  readonly coordinator: Coordinator;
  readonly executor: OrderExecutor;
  readonly circumstances: WatchdogCircumstances;
  /** The boot id of this host. */
  readonly boot: string;
}

/** Connects the parts of fencing. It has no state of its own; `cluster-fencing.ts` explains the sequence. */
export class Fencing {
  readonly #node: ThisNode;

  // Fencing other nodes.
  readonly fencer: Fencer;
  readonly ids = new Serials();
  readonly agents: FenceAgents;
  readonly requests: ClusterFencing;
  readonly open: OpenFencings;
  readonly failures: FencingFailures;
  readonly results: FencingResults;
  readonly handover: DcHandover;
  readonly reboots: UnfinishedReboots;
  readonly watchdogWaits: WatchdogFencing;
  readonly unfencing: NodeUnfencing;

  // Waiting before a fencing.
  readonly delays: FencingDelays;
  readonly turns: FencingTurns;
  readonly manualTurns: ManualTurns;
  readonly offTimes: OffTimes;

  // Calling and checking devices.
  readonly calls: DeviceCalls;
  readonly delegated: DelegatedCalls;
  readonly queries: DeviceQueries;
  readonly checks: DeviceChecks;
  readonly trust: DeviceTrust;
  readonly liveness: Liveness;

  // Nodes that are recorded as gone.
  readonly departures: Departures;
  readonly fencedPeers: FencedPeers;
  readonly returned: ReturnedNodes;
  readonly overlaps: Overlaps;

  // This node as a target.
  readonly selfFence = new SelfFence();
  readonly watchdog: OwnWatchdog;
  readonly stale: StaleCopies;

  constructor(deps: FencingDeps) {
    const { node, coordinator, executor, activeDefinition, boot } = deps;
    const { status } = coordinator;
    this.#node = node;
    this.fencer = new Fencer({
      random: new SeededRandom(seedOf(node)),
      guard: (target) => this.#guard(target),
      nextTurn: (target) => this.#nextTurn(target),
      isMember: (target) => node.members().has(target),
      isDistrusted: ({ device, target }) => this.trust.isDistrusted(device.name, target),
    });
    const { fencer, selfFence, ids } = this;
    this.agents = new FenceAgents(node, activeDefinition);
    this.open = new OpenFencings(node);
    this.failures = new FencingFailures(node, coordinator, this.open);
    this.results = new FencingResults(node);
    this.delays = new FencingDelays(node, this.failures, status);
    this.turns = new FencingTurns(node);
    this.manualTurns = new ManualTurns(node, this.turns);
    this.offTimes = new OffTimes(node);
    this.calls = new DeviceCalls(node);
    this.delegated = new DelegatedCalls(node, () => ids.nextOwnRun());
    this.trust = new DeviceTrust(node);
    this.liveness = new Liveness(node);
    this.overlaps = new Overlaps(node);
    this.fencedPeers = new FencedPeers(node, deps.membership);
    this.stale = new StaleCopies(node, executor, selfFence, boot);
    // The parts above are the common dependencies of those below.
    const { agents, open, failures, results, offTimes, calls, trust, liveness, overlaps } = this;
    const common = {
      ...{ ...deps, status, fencer, selfFence, ids, agents, open, failures, results },
      ...{ offTimes, calls, trust, liveness, overlaps },
    };
    this.queries = new DeviceQueries(common);
    this.checks = new DeviceChecks(node, { agents, fencer, queries: this.queries });
    this.returned = new ReturnedNodes(common);
    this.departures = new Departures({ ...common, returned: this.returned });
    this.watchdog = new OwnWatchdog({ ...common, stale: this.stale });
    this.watchdogWaits = new WatchdogFencing(common);
    this.unfencing = new NodeUnfencing(common);
    this.reboots = new UnfinishedReboots(node, { open, results });
    const { queries, checks, departures, unfencing } = this;
    this.requests = new ClusterFencing({ ...common, checks, departures, unfencing });
    this.handover = new DcHandover({ ...common, departures, queries });
  }

  /** Some request waits for its result, a result for its commit, or a node for its power. */
  get isBusy(): boolean {
    const { fencer, open, queries, results } = this;
    if (fencer.switching().length > 0 || queries.isAwaited) return true;
    return open.all().length > 0 || results.records().length > 0;
  }

  /** Routes an output of the fencer. */
  carryOut(output: FencerOutput): void {
    switch (output.kind) {
      case "fenced":
        this.requests.fenced(output);
        break;
      case "challenge":
        this.queries.challengeFenced(output);
        break;
      case "powered":
        this.reboots.powered(output);
        break;
      case "probed":
        this.offTimes.probed(output);
        this.queries.answered(output);
        break;
      case "run-device":
        if (this.watchdogWaits.call(output.command)) break;
        if (!this.unfencing.callOnTarget(output.command))
          this.calls.run(output.command, output.via);
        break;
      case "kill-device":
        if (this.watchdogWaits.cancel(output.runId)) break;
        if (!this.unfencing.cancel(output.runId)) this.calls.kill(output.runId);
        break;
      default:
        this.#node.out.push(output);
    }
  }

  /** A node with stale copies is fenced even if that costs the quorum. Otherwise it would stop them, which writes. */
  #guard(target: string): string | undefined {
    if (this.returned.isToBeFenced(target)) return undefined;
    return reasonNotToFence(this.#node.definition, this.#node.view, target, this.fencer.busy());
  }

  /** A former DC gives no further orders, unless it needs them for quorum. */
  #nextTurn(target: string): Instant {
    const byHand = this.open.of(target).filter((each) => each.byHand);
    const mayOrder =
      byHand.length === 0 ||
      isDc(this.#node) ||
      this.#node.view?.quorum.needsDismissal.includes(target) ||
      byHand.some(({ isCarried }) => !isCarried);
    return mayOrder ? this.turns.next(target) : Number.POSITIVE_INFINITY;
  }
}

function seedOf({ self, incarnation }: NodeFacts): number {
  let seed = incarnation;
  for (const letter of self) seed = (seed * 31 + (letter.codePointAt(0) ?? 0)) % 0x1f_ffff_ffff;
  return seed;
}
