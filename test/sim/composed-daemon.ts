import type { NodeInput, NodeOutput } from "../../src/controller/contracts/node-io.ts";
import { takeNext } from "../../src/controller/joined-losses.ts";
import type { Machine } from "../../src/core/machine.ts";
import type { Note } from "../../src/core/note.ts";
import type { Instant, Millis } from "../../src/core/units.ts";
import { CutMessaging } from "../../src/messaging/isolatable-messaging.ts";
import type { HostProbeAnswered } from "../../src/messaging/peers/host-probes.ts";
import type { HostProbe } from "../../src/messaging/peers/messaging-context.ts";
import type { MessagingCommand, MessagingConfig, PeerEvent } from "../../src/model/cluster/peer.ts";

/** A datagram that the messaging layer sends. */
export interface Transmit {
  readonly kind: "transmit";
  readonly link: number;
  readonly to: { readonly address: string; readonly port: number } | "group";
  readonly bytes: Uint8Array;
}

export interface Datagram {
  readonly kind: "datagram";
  readonly link: number;
  readonly from: { readonly address: string; readonly port: number };
  readonly bytes: Uint8Array;
  readonly isByGroup: boolean;
}

export type MessagingLayer = Machine<
  { readonly kind: "tick" } | Datagram | HostProbeAnswered | MessagingCommand,
  | Transmit
  | HostProbe
  | { readonly kind: "join-group" }
  | { readonly kind: "main-loop-timeout" }
  | PeerEvent
  | Note
>;

export type NodeLayer = Machine<NodeInput, NodeOutput>;

export type DaemonInput =
  Exclude<NodeInput, { kind: "peer" | "losses" }> | Datagram | HostProbeAnswered;
export type DaemonOutput = Exclude<NodeOutput, { kind: "messaging" }> | Transmit | HostProbe;

/** As the real driver: how often the main thread tells the messaging thread that it lives. */
const BEACON_MS: Millis = 500;

/** A main thread that waits for nothing still has its beacon to send. */
type Work =
  | { readonly layer: "messaging"; readonly input: Parameters<MessagingLayer["step"]>[1] }
  | { readonly layer: "node"; readonly input: NodeInput };

/**
 * One daemon process: the messaging thread and the main thread, composed as the real daemon
 * composes them. The main thread may be blocked while the messaging thread goes on.
 */
export class ComposedDaemon implements Machine<DaemonInput, DaemonOutput> {
  readonly messaging: MessagingLayer;
  readonly #cut: CutMessaging;
  readonly node: NodeLayer;
  #blockedInputs: NodeInput[] | undefined;
  #beaconAt: Instant = Number.NEGATIVE_INFINITY;
  #isNodeDue = false;
  /** As of the last step of each layer: nothing else moves them. */
  #messagingDue: Instant | undefined;
  #nodeDue: Instant | undefined;
  /** How often the main thread was handed something: what it believes has not changed between. */
  nodeSteps = 0;
  /** Those that its sockets are bound to, one for each link; undefined: whatever the host has. */
  #bound: readonly string[] | undefined;
  /** The UDP port of its sockets. */
  port: number | undefined;
  /** Told of every event that the main thread is handed, and every command it gives. */
  onPeerEvent: (event: PeerEvent) => void = () => {};
  onCommand: (command: MessagingCommand) => void = () => {};

  constructor(messaging: MessagingLayer, node: NodeLayer, config?: MessagingConfig) {
    this.#bound = config && ownAddresses(config);
    this.port = config?.port;
    this.messaging = messaging;
    this.#cut = new CutMessaging(messaging);
    this.node = node;
    this.#messagingDue = messaging.nextDeadline();
    this.#nodeDue = node.nextDeadline();
  }

  step(now: Instant, input: DaemonInput): readonly DaemonOutput[] {
    const outputs: DaemonOutput[] = [];
    // A reading of the clock moves the node's time, and with it what is due.
    if (input.kind === "clock") this.#isNodeDue ||= isDue(this.#nodeDue, now);
    if (input.kind === "datagram" || input.kind === "host-probe-answered")
      this.#work(now, { layer: "messaging", input }, outputs);
    else if (input.kind === "tick") this.#tick(now, outputs);
    else this.#work(now, { layer: "node", input }, outputs);
    return outputs;
  }

  #tick(now: Instant, outputs: DaemonOutput[]): void {
    if (isDue(this.#messagingDue, now)) {
      this.#work(now, { layer: "messaging", input: { kind: "tick" } }, outputs);
    }
    if (this.#blockedInputs !== undefined) return;
    if (this.#isNodeDue || isDue(this.#nodeDue, now)) {
      this.#isNodeDue = false;
      this.#work(now, { layer: "node", input: { kind: "tick" } }, outputs);
    }
    if (now >= this.#beaconAt + BEACON_MS) {
      this.#beaconAt = now;
      this.#work(now, { layer: "messaging", input: { kind: "main-alive" } }, outputs);
    }
  }

  #work(now: Instant, first: Work, outputs: DaemonOutput[]): void {
    const queue: Work[] = [first];
    for (let work = queue.shift(); work !== undefined; work = queue.shift()) {
      if (work.layer === "messaging") this.#stepMessaging(now, work.input, queue, outputs);
      else if (this.#blockedInputs !== undefined) this.#blockedInputs.push(work.input);
      else this.#stepNode(now, work.input, queue, outputs);
    }
  }

  #stepMessaging(
    now: Instant,
    input: Parameters<MessagingLayer["step"]>[1],
    queue: Work[],
    outputs: DaemonOutput[],
  ): void {
    const outs = this.#cut.step(now, input);
    this.#messagingDue = this.messaging.nextDeadline();
    const told: NodeInput[] = [];
    for (const output of outs) {
      if (output.kind === "transmit" || output.kind === "host-probe" || output.kind === "note")
        outputs.push(output);
      else if (output.kind !== "join-group" && output.kind !== "main-loop-timeout") {
        told.push({ kind: "peer", event: output });
      }
    }
    while (told.length > 0) queue.push({ layer: "node", input: takeNext(told)! });
  }

  #stepNode(now: Instant, input: NodeInput, queue: Work[], outputs: DaemonOutput[]): void {
    if (input.kind === "peer") this.onPeerEvent(input.event);
    if (input.kind === "losses") for (const event of input.events) this.onPeerEvent(event);
    const outs = this.node.step(now, input);
    this.#nodeDue = this.node.nextDeadline();
    this.nodeSteps++;
    for (const output of outs) {
      if (output.kind === "cut-off") this.#cut.step(now, output);
      if (output.kind !== "messaging") {
        outputs.push(output);
        continue;
      }
      const { command } = output;
      if (command.kind === "configure") {
        this.#bound = ownAddresses(command.config);
        this.port = command.config.port;
      }
      this.onCommand(command);
      queue.push({ layer: "messaging", input: command });
    }
  }

  /** Whether it can send from, and be reached at, this address of its host. */
  isBoundTo(address: string, link: number): boolean {
    return this.#bound === undefined || this.#bound[link] === address;
  }

  /** By a drill. */
  isCutOff(now: Instant): boolean {
    return this.#cut.isCut(now);
  }

  get isBlocked(): boolean {
    return this.#blockedInputs !== undefined;
  }

  /** The main thread stops taking inputs; they queue up. */
  blockMain(): void {
    this.#blockedInputs ??= [];
  }

  /** It takes all that queued up, in order. */
  unblockMain(now: Instant): readonly DaemonOutput[] {
    const inputs = this.#blockedInputs ?? [];
    this.#blockedInputs = undefined;
    const outputs: DaemonOutput[] = [];
    for (const input of inputs) this.#work(now, { layer: "node", input }, outputs);
    return outputs;
  }

  nextDeadline(): Instant | undefined {
    const messaging = this.#messagingDue ?? Number.POSITIVE_INFINITY;
    if (this.#blockedInputs !== undefined) return messaging;
    const node = this.#nodeDue ?? Number.POSITIVE_INFINITY;
    const beacon = Number.isFinite(this.#beaconAt) ? this.#beaconAt + BEACON_MS : 0;
    return Math.min(messaging, node, beacon);
  }
}

function ownAddresses({ nodes, self }: MessagingConfig): readonly string[] | undefined {
  return nodes.find(({ name }) => name === self)?.addresses;
}

function isDue(deadline: Instant | undefined, now: Instant): boolean {
  return deadline !== undefined && deadline <= now;
}
