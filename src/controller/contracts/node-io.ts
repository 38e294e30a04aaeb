import type { CheckResult, CheckRun } from "../../balancing/balancer-events.ts";
import type { Tick } from "../../core/machine.ts";
import type { Note } from "../../core/note.ts";
import type { Millis, WallTime } from "../../core/units.ts";
import type { DeviceCommand, DeviceOutcome, FenceAgentFacts } from "../../fencing/fence-types.ts";
import type { WatchdogOrder } from "../../fencing/self-fence.ts";
import type { ChecksInput } from "../../lrm/health-checks.ts";
import type { BootServices, UnitReport } from "../../model/agents/boot-services.ts";
import type {
  AgentCommand,
  AgentOutcome,
  GuardEntry,
  StartedResource,
} from "../../model/agents/operation.ts";
import type { MessagingCommand, PeerEvent } from "../../model/cluster/peer.ts";
import type { TieBreakerAnswer, TieBreakerAsk } from "../../model/cluster/vote-register.ts";
import type { WatchdogState } from "../../model/cluster/watchdog.ts";
import type { CheckSettings, Definition } from "../../model/definition/definition.ts";
import type { PlannedDrill } from "../../model/definition/drill-result.ts";
import type { GuardianHold } from "../../model/definition/grace-period.ts";
import type { AddressClaim } from "../../model/network/announcement.ts";
import type { ForwardingTable, ServiceForwarding } from "../../model/network/forwarding.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type { ControlReply, ControlRequest, TimelineEntry } from "../../model/reports/control.ts";

/** Everything that can happen to a node. The driver feeds these, one at a time, in order. */
export type NodeInput =
  | Tick
  /** A reading of the wall clock; given before other inputs, whenever it may have moved. */
  | { readonly kind: "clock"; readonly wall: WallTime }
  | { readonly kind: "peer"; readonly event: PeerEvent }
  /** Several peers have fallen silent, with their links; see `joined-losses.ts`. */
  | { readonly kind: "losses"; readonly events: readonly PeerEvent[] }
  /** The `persist` of that token is on the disk. */
  | { readonly kind: "stored"; readonly token: number }
  | { readonly kind: "store-failed"; readonly token: number; readonly message: string }
  | { readonly kind: "agent-done"; readonly runId: number; readonly outcome: AgentOutcome }
  | { readonly kind: "device-done"; readonly runId: number; readonly outcome: DeviceOutcome }
  /** What the metadata of the definition's fence agents says; again when it may have changed. */
  | { readonly kind: "fence-agents"; readonly facts: ReadonlyMap<string, FenceAgentFacts> }
  /** What this machine starts when it boots; again when that has changed. */
  | { readonly kind: "boot-services"; readonly services: BootServices }
  /** What came of arming the watchdog; again when it is lost. */
  | { readonly kind: "watchdog-state"; readonly state: WatchdogState }
  | ({ readonly kind: "unit-state" } & UnitReport)
  | {
      readonly kind: "tie-breaker-answer";
      readonly id: number;
      readonly answer: TieBreakerAnswer;
    }
  /** A probe of a check has ended: which of its targets answered. */
  | Extract<ChecksInput, { kind: "probed" }>
  /** What a `read-log` has found. */
  | { readonly kind: "log-read"; readonly id: number; readonly text: string }
  /** A check of a server has ended. */
  | {
      readonly kind: "server-checked";
      readonly run: Pick<CheckRun, "id" | "runId">;
      readonly result: CheckResult;
    }
  /** How the kernel carries out the last `forward`. */
  | { readonly kind: "forwarding"; readonly services: readonly ServiceForwarding[] }
  /** The interfaces of this host: all of them, at the start and after every change. */
  | { readonly kind: "network"; readonly state: NetworkState }
  | { readonly kind: "address-claimed"; readonly claim: AddressClaim }
  /** How many processes want to run on each core of this host; told while agents run. */
  | { readonly kind: "host-load"; readonly perCore: number }
  /** The daemon before this one went down then without leaving, and what it ran is not running. */
  | { readonly kind: "was-down"; readonly since: WallTime }
  | { readonly kind: "request"; readonly requestId: number; readonly request: ControlRequest }
  /** leave: move the resources away and say goodbye; stop: exit, leaving them running. */
  | { readonly kind: "shutdown"; readonly mode: "leave" | "stop" };

/** Everything a node may do to the world. The driver performs them in order. */
export type NodeOutput =
  | { readonly kind: "messaging"; readonly command: MessagingCommand }
  /** Its time has come, and nobody else begins it. */
  | { readonly kind: "begin-drill"; readonly drill: PlannedDrill }
  /** Hear nobody and be heard by nobody, from in a moment on and for that time. */
  | { readonly kind: "cut-off"; readonly forMs: Millis }
  | {
      readonly kind: "persist";
      readonly token: number;
      readonly writes: readonly StoredWrite[];
    }
  | { readonly kind: "run"; readonly command: AgentCommand }
  | { readonly kind: "kill"; readonly runId: number }
  /** Call a fencing device; run ids of devices are apart from those of agents. */
  | { readonly kind: "run-device"; readonly command: DeviceCommand }
  | { readonly kind: "kill-device"; readonly runId: number }
  /** For this node's own watchdog. */
  | { readonly kind: "watchdog"; readonly order: WatchdogOrder }
  /** Probe a check once. */
  | { readonly kind: "probe"; readonly check: CheckSettings }
  | { readonly kind: "check-server"; readonly run: CheckRun }
  /** All that the kernel is to forward, from now on. */
  | { readonly kind: "forward"; readonly table: ForwardingTable }
  /** Routes change unnoticed: give the network's state again if one has. */
  | { readonly kind: "read-routes" }
  | { readonly kind: "ask-tie-breaker"; readonly ask: TieBreakerAsk }
  /** Read what the daemons of this node logged between two times. Answered by `log-read`. */
  | {
      readonly kind: "read-log";
      readonly id: number;
      readonly from: WallTime;
      readonly to: WallTime;
    }
  | { readonly kind: "reply"; readonly requestId: number; readonly reply: ControlReply }
  /** The whole list of what the guardian must stop, and what is known to be stopped. */
  | {
      readonly kind: "guard";
      readonly entries: readonly GuardEntry[];
      readonly inactive: readonly string[];
    }
  | { readonly kind: "guard-hold"; readonly hold: GuardianHold }
  /** For the next daemon on this host, before the agent runs: what was started, and how. */
  | {
      readonly kind: "remember";
      readonly resource: string;
      readonly started: StartedResource | undefined;
    }
  /** Something that `status` shows may have changed. */
  | { readonly kind: "changed" }
  | { readonly kind: "timeline"; readonly entry: TimelineEntry }
  /** These entries of the timeline are certain: they are to outlive this daemon. */
  | { readonly kind: "keep-timeline"; readonly entries: readonly TimelineEntry[] }
  /**
   * A definition that was committed is in force. `isCurrent`: the driver writes it to cluster.yaml on this
   * node. Before that a node that was restarted knows an older one at times, and goes by it until it
   * hears of the newer; the file stays as it is meanwhile, and the same text follows once it is current.
   */
  | {
      readonly kind: "definition";
      readonly text: string;
      /** What the text says; undefined where this release cannot read it. */
      readonly definition: Definition | undefined;
      readonly version: number;
      readonly isCurrent: boolean;
    }
  | {
      readonly kind: "exit";
      readonly code: number;
      readonly reason: string;
      /** The others wait: the guardian is to wait for so long before it acts. */
      readonly guardMs?: Millis;
      /** There are others that wait so long, at least, for the next daemon. */
      readonly isAwaited?: boolean;
    }
  | Note;

/** One key of the node's storage; no bytes: the key is removed. */
export interface StoredWrite {
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
}
