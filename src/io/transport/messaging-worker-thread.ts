// The global `performance` would load this on first use, which would delay an early heartbeat.
import "node:perf_hooks";
import { type MessagePort, parentPort, type Transferable, workerData } from "node:worker_threads";
import type { Note } from "../../core/note.ts";
import { SeededRandom } from "../../core/random.ts";
import type { Instant } from "../../core/units.ts";
import { type CutInput, CutMessaging } from "../../messaging/isolatable-messaging.ts";
import { MessagingMachine } from "../../messaging/messaging-machine.ts";
import type { Endpoint } from "../../messaging/peers/messaging-context.ts";
import { peerQuality } from "../../messaging/peers/peer-quality.ts";
import type { MessagingConfig, PeerEvent } from "../../model/cluster/peer.ts";
import { randomSeed } from "../../wire/seal.ts";
import { InterimSealer } from "../guardian/interim-sealer.ts";
import { monotonic } from "../host/monotonic-clock.ts";
import { PriorityLender } from "../runtime/priority-lender.ts";
import { raiseThreadPriority, requestRealTime } from "../runtime/thread-priority.ts";
import { ThreadReader } from "../runtime/thread-stream.ts";
import { answerDoorbell } from "../runtime/thread-wakeup.ts";
import {
  detached,
  type FromThread,
  type ThreadStart,
  type ToThread,
} from "./messaging-worker-port.ts";
import { TrialResponder } from "./trial-responder.ts";
import { UdpTransport } from "./udp-transport.ts";

/** Drives the messaging machine with the real clock, one timer and real sockets. */
class MessagingThread {
  readonly #port: MessagePort;
  readonly #machine: MessagingMachine;
  readonly #cut: CutMessaging;
  readonly #transport: UdpTransport;
  readonly #trials: TrialResponder;
  readonly #commands: ThreadReader;
  readonly #interim = new InterimSealer((frames) => this.#post({ kind: "interim", frames }));
  readonly #lender: PriorityLender | undefined;
  readonly #unhang: () => void;
  /** When the pending timer fires; undefined if none is pending. */
  #timerAt: Instant | undefined;
  #timer: NodeJS.Timeout | undefined;
  readonly #untold: (PeerEvent | Note)[] = [];
  #config: MessagingConfig;
  #speaks = false;
  #isLeaving = false;
  #isClosing = false;
  #isClosed = false;
  readonly #onTimer = (): void => {
    this.#timerAt = undefined;
    // Catch up in case a doorbell datagram was lost.
    this.#listen();
    if (this.#isClosed) return;
    const deadline = this.#machine.nextDeadline();
    // Nothing is due yet: the deadline has moved since the timer was set.
    if (deadline === undefined || deadline > monotonic()) this.#arm();
    else this.#step({ kind: "tick" });
  };
  #turn: NodeJS.Immediate | undefined;
  /** Runs once per turn of the event loop, because each message wakes the main thread. */
  readonly #endTurn = (): void => {
    this.#turn = undefined;
    if (this.#isClosed) return;
    this.#tellNow();
    this.#arm();
    this.#closeIfDone();
  };

  constructor(
    port: MessagePort,
    { config, incarnation, keys, memory, hasSingleThreadedGc }: ThreadStart,
  ) {
    this.#port = port;
    this.#config = config;
    this.#commands = new ThreadReader(memory);
    const random = new SeededRandom(randomSeed());
    this.#machine = new MessagingMachine({ config, incarnation, keys, random, now: monotonic() });
    this.#cut = new CutMessaging(this.#machine);
    this.#tellInterim();
    // Do this before the first frame: after that, peers would notice the delay.
    const refusal = requestRealTime(hasSingleThreadedGc);
    if (refusal !== undefined) this.#tell([refusal]);
    this.#lender = refusal ? undefined : new PriorityLender((note) => this.#tell([note]));
    this.#post({ kind: "started" });
    const send = (link: number, to: Endpoint, bytes: Uint8Array): void =>
      this.#transport.send(link, to, bytes);
    this.#trials = new TrialResponder({ config, keys, send });
    this.#transport = new UdpTransport({
      config,
      onDatagram: (link, from, bytes, isByGroup) => {
        if (this.#trials.take(link, from, bytes)) return;
        // Until this node advertises, every peer would appear unable to hear it.
        if (!this.#speaks) return;
        this.#step({ kind: "datagram", link, from, bytes, isByGroup });
      },
      onHostProbeAnswered: (answered) => this.#step(answered),
      onNote: (note) => this.#tell([note]),
      onMute: (isMute) => this.#tell([{ kind: "mute", isMute, at: monotonic() }]),
    });
    const listen = (): void => this.#listen();
    port.on("message", listen);
    this.#unhang = answerDoorbell(listen, (port) => this.#post({ kind: "doorbell", port }));
    this.#arm();
  }

  #tellInterim(): void {
    this.#interim.seal(this.#machine.interimFrames());
  }

  #listen(): void {
    for (const message of this.#commands.take()) {
      if (!this.#isClosed) this.#take(message as ToThread);
    }
  }

  #take(message: ToThread): void {
    if (message.kind === "close") {
      this.#isClosing = true;
      this.#closeIfDone();
      return;
    }
    if (message.kind === "quality") {
      this.#post({
        kind: "quality",
        peers: peerQuality(this.#machine.peers.values(), monotonic()),
      });
      return;
    }
    if (message.kind === "configure") {
      // Most definition changes do not affect messaging; avoid sealing up to 2000 frames again.
      if (JSON.stringify(message.config) === JSON.stringify(this.#config)) return;
      this.#config = message.config;
      this.#transport.configure(message.config);
      this.#trials.configure(message.config);
    }
    if (message.kind === "keys") this.#trials.setKeys(message.keys);
    if (message.kind === "advertise") this.#speaks = true;
    if (message.kind === "cut-off") this.#transport.hide(message.forMs);
    if (message.kind === "leave") this.#isLeaving = true;
    this.#step(message);
    if (message.kind === "configure" || message.kind === "keys") this.#tellInterim();
  }

  #step(input: CutInput): void {
    for (const output of this.#cut.step(monotonic(), input)) {
      if (output.kind === "transmit") this.#transport.send(output.link, output.to, output.bytes);
      else if (output.kind === "host-probe") this.#transport.probeHost(output);
      else if (output.kind === "join-group") this.#transport.rejoinGroup();
      else if (output.kind === "main-loop-timeout") process.kill(process.pid, "SIGKILL");
      else this.#untold.push(output);
    }
    this.#turn ??= setImmediate(this.#endTurn);
  }

  /** Resets the timer, which is cheaper than a needless wake-up. */
  #arm(): void {
    const deadline = this.#machine.nextDeadline();
    if (deadline === undefined || deadline === this.#timerAt) return;
    clearTimeout(this.#timer);
    this.#timerAt = deadline;
    this.#timer = setTimeout(this.#onTimer, Math.max(0, Math.ceil(deadline - monotonic())));
  }

  #tell(events: (PeerEvent | Note)[]): void {
    this.#untold.push(...events);
    this.#turn ??= setImmediate(this.#endTurn);
  }

  #tellNow(): void {
    const events = this.#untold.splice(0);
    if (events.length === 0) return;
    if (events.some(({ kind }) => kind === "peer-down")) this.#lender?.borrow();
    const transfer: Transferable[] = [];
    const detachedEvents = events.map((event) => {
      if (event.kind !== "message") return event;
      const payload = detached(event.payload);
      transfer.push(payload.buffer);
      return { ...event, payload };
    });
    this.#post({ kind: "events", events: detachedEvents }, transfer);
  }

  #post(message: FromThread, transfer: Transferable[] = []): void {
    this.#port.postMessage(message, transfer);
  }

  /** A goodbye under way is finished first. */
  #closeIfDone(): void {
    if (this.#isClosed || !this.#isClosing) return;
    if (this.#isLeaving && this.#machine.nextDeadline() !== undefined) return;
    this.#isClosed = true;
    clearTimeout(this.#timer);
    this.#lender?.close();
    this.#interim.close();
    this.#trials.close();
    this.#transport.close();
    this.#unhang();
    this.#tellNow();
    this.#port.close();
  }
}

if (parentPort !== null) {
  raiseThreadPriority();
  new MessagingThread(parentPort, workerData as ThreadStart);
}
