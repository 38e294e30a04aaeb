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
import type { SavedState } from "../../model/cluster/saved-state.ts";
import type { TieBreakerAnswer, TieBreakerAsk } from "../../model/cluster/vote-register.ts";
import type { WatchdogState } from "../../model/cluster/watchdog.ts";
import type { CheckSettings, Definition } from "../../model/definition/definition.ts";
import type { PlannedDrill } from "../../model/definition/drill-result.ts";
import type { GuardianHold } from "../../model/definition/grace-period.ts";
import type { AddressClaim } from "../../model/network/announcement.ts";
import type { ForwardingTable, ServiceForwarding } from "../../model/network/forwarding.ts";
import type { NetworkState } from "../../model/network/network-state.ts";
import type {
  ControlReply,
  ControlRequest,
  HostRequest,
  TimelineEntry,
} from "../../model/reports/control.ts";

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
  /** The metadata of the definition's fence agents. Repeated when it may have changed. */
  | { readonly kind: "fence-agents"; readonly facts: ReadonlyMap<string, FenceAgentFacts> }
  /** The services that this machine starts at boot. Repeated when they change. */
  | { readonly kind: "boot-services"; readonly services: BootServices }
  /** The result of arming the watchdog. Repeated when the watchdog is lost. */
  | { readonly kind: "watchdog-state"; readonly state: WatchdogState }
  | ({ readonly kind: "unit-state" } & UnitReport)
  | {
      readonly kind: "tie-breaker-answer";
      readonly id: number;
      readonly answer: TieBreakerAnswer;
    }
  /** The result of a `probe`: the targets that answered. */
  | Extract<ChecksInput, { kind: "probed" }>
  /** The result of an `ask-host`. */
  | { readonly kind: "host-answer"; readonly id: number; readonly reply: ControlReply }
  /** A check of a server has ended. */
  | {
      readonly kind: "server-checked";
      readonly run: Pick<CheckRun, "id" | "runId">;
      readonly result: CheckResult;
    }
  /** The kernel's forwarding state after the last `forward`. */
  | { readonly kind: "forwarding"; readonly services: readonly ServiceForwarding[] }
  /** The interfaces of this host: all of them, at the start and after every change. */
  | { readonly kind: "network"; readonly state: NetworkState }
  | { readonly kind: "address-claimed"; readonly claim: AddressClaim }
  /** The number of runnable processes per core. Reported while agents run. */
  | { readonly kind: "host-load"; readonly perCore: number }
  /** The previous daemon went down without leaving, and its resources are no longer running. */
  | { readonly kind: "was-down"; readonly since: WallTime }
  | { readonly kind: "request"; readonly requestId: number; readonly request: ControlRequest }
  /** leave: move the resources away and say goodbye; stop: exit, leaving them running. */
  | { readonly kind: "shutdown"; readonly mode: "leave" | "stop" };

/** Everything a node may do to the world. The driver performs them in order. */
export type NodeOutput =
  | { readonly kind: "messaging"; readonly command: MessagingCommand }
  /** Run a scheduled drill that is due. No other node starts it. */
  | { readonly kind: "begin-drill"; readonly drill: PlannedDrill }
  /** After a short delay, drop all cluster traffic for `forMs`. */
  | { readonly kind: "cut-off"; readonly forMs: Millis }
  | {
      readonly kind: "persist";
      readonly token: number;
      readonly writes: readonly StoredWrite[];
    }
  | { readonly kind: "run"; readonly command: AgentCommand }
  | { readonly kind: "kill"; readonly runId: number }
  /** Call a fence device. Devices and agents have separate run ids. */
  | { readonly kind: "run-device"; readonly command: DeviceCommand }
  | { readonly kind: "kill-device"; readonly runId: number }
  /** For this node's own watchdog. */
  | { readonly kind: "watchdog"; readonly order: WatchdogOrder }
  /** Probe a check once. */
  | { readonly kind: "probe"; readonly check: CheckSettings }
  | { readonly kind: "check-server"; readonly run: CheckRun }
  /** Replace the kernel's forwarding table. */
  | { readonly kind: "forward"; readonly table: ForwardingTable }
  /** Route changes raise no event: read the routes, and report the network state if they changed. */
  | { readonly kind: "read-routes" }
  | { readonly kind: "ask-tie-breaker"; readonly ask: TieBreakerAsk }
  /** Answered by `host-answer`. */
  | { readonly kind: "ask-host"; readonly id: number; readonly request: HostRequest }
  | { readonly kind: "reply"; readonly requestId: number; readonly reply: ControlReply }
  /** All resources that the guardian must stop, and those known to be stopped. */
  | {
      readonly kind: "guard";
      readonly entries: readonly GuardEntry[];
      readonly inactive: readonly string[];
    }
  | { readonly kind: "guard-hold"; readonly hold: GuardianHold }
  /** Store a started resource for the next daemon on this host, before the agent runs. */
  | {
      readonly kind: "remember";
      readonly resource: string;
      readonly started: StartedResource | undefined;
    }
  /** This node has caught up with the cluster. Later daemons of this boot may trust its stored state. */
  | { readonly kind: "boot-wait-over" }
  /** Write a saved state to files for the operator, unless they exist. */
  | { readonly kind: "set-aside"; readonly directory: string; readonly state: SavedState }
  /** Something that `status` shows may have changed. */
  | { readonly kind: "changed" }
  | { readonly kind: "timeline"; readonly entry: TimelineEntry }
  /** Store these confirmed timeline entries for later daemons. */
  | { readonly kind: "keep-timeline"; readonly entries: readonly TimelineEntry[] }
  /**
   * A committed definition is in force. If `isCurrent`, the driver writes it to cluster.yaml.
   * Otherwise this node has restarted and may be using an old definition; the file stays unchanged,
   * and the output is repeated once the CIB has caught up.
   */
  | {
      readonly kind: "definition";
      readonly text: string;
      /** The parsed text; undefined if this release cannot read it. */
      readonly definition: Definition | undefined;
      readonly version: number;
      readonly isCurrent: boolean;
    }
  | NodeExit
  | Note;

/** Ends the daemon. */
export interface NodeExit {
  readonly kind: "exit";
  readonly code: number;
  /** For the log and the service manager. */
  readonly reason: string;
  /** The node has left the cluster cleanly, so nothing remains to guard or to forward. */
  readonly hasLeft?: boolean;
  /** How long the guardian waits before it stops resources. */
  readonly guardMs?: Millis;
  /** Peers wait at least `guardMs` for the next daemon. */
  readonly isAwaited?: boolean;
  /** The seats that the next daemon inherits (`membership/seats.ts`). */
  readonly seats?: readonly string[];
}

/** A write to the node's storage. Undefined `bytes` remove the key. */
export interface StoredWrite {
  readonly key: string;
  readonly bytes: Uint8Array | undefined;
}
