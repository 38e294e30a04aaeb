import { Worker } from "node:worker_threads";
import type { Note } from "../../core/note.ts";
import type { Millis } from "../../core/units.ts";
import type { CutInput } from "../../messaging/isolatable-messaging.ts";
import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";
import type {
  MessagingCommand,
  MessagingConfig,
  PeerEvent,
  PeerQuality,
} from "../../model/cluster/peer.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";
import { packageFile } from "../package-files.ts";
import { SINGLE_THREADED_GC } from "../runtime/thread-priority.ts";
import { ThreadWriter, threadMemory } from "../runtime/thread-stream.ts";
import { Doorbell } from "../runtime/thread-wakeup.ts";
import { MessagePacker } from "./message-packer.ts";
import type { FromThread, ThreadStart, ToThread } from "./messaging-worker-port.ts";

/** The thread is terminated if it has not exited within this time. */
const CLOSE_TIMEOUT_MS = 1000;

/**
 * Limits the thread's heap, so that a leak cannot exhaust the machine's memory. The young
 * generation is small because few of the thread's objects survive.
 */
const RESOURCE_LIMITS = { maxOldGenerationSizeMb: 96, maxYoungGenerationSizeMb: 4 };

export interface MessagingWorkerOptions {
  readonly config: MessagingConfig;
  /** Must rise with each start of this node. */
  readonly incarnation: number;
  readonly keys: readonly ClusterKey[];
  /** Receives the events of one turn of the thread. */
  readonly onEvents: (events: readonly (PeerEvent | Note)[]) => void;
  /** The thread runs; its first frame is about to be sent. */
  readonly onStart?: () => void;
  /** Receives the stand-in heartbeats, and new ones whenever keys or peers change. */
  readonly onInterim?: (frames: InterimFrames) => void;
  /** The thread died. Peers will consider this node dead, so the daemon should exit. */
  readonly onFailure: (error: Error) => void;
  /** The compiled thread; found in `dist/bundle` unless a test says otherwise. */
  readonly threadFile?: URL;
}

/**
 * The main thread's handle to the messaging thread, which keeps advertising while the main loop
 * computes a large plan or collects garbage.
 */
export class MessagingWorker {
  readonly #worker: Worker;
  readonly #ended: Promise<void>;
  readonly #commands: ThreadWriter;
  readonly #packer = new MessagePacker((command) => this.#commands.write(command));
  #doorbell: Doorbell | undefined;
  #isClosing = false;
  #questions: ((peers: readonly PeerQuality[]) => void)[] = [];

  constructor(options: MessagingWorkerOptions) {
    const { config, incarnation, keys } = options;
    const memory = threadMemory();
    const hasSingleThreadedGc = process.execArgv.includes(SINGLE_THREADED_GC);
    const workerData: ThreadStart = { config, incarnation, keys, memory, hasSingleThreadedGc };
    // Wake the thread once per step, after its agents have started, because the thread preempts
    // this one.
    this.#commands = new ThreadWriter(memory, () => queueMicrotask(() => this.#wake()));
    const file = packageFile("dist/bundle/messaging-thread-start.cjs");
    this.#worker = new Worker(options.threadFile ?? file, {
      workerData,
      name: "messaging",
      execArgv: [],
      resourceLimits: RESOURCE_LIMITS,
    });
    this.#worker.on("message", (message: FromThread) => {
      if (message.kind === "interim") options.onInterim?.(message.frames);
      else if (message.kind === "started") options.onStart?.();
      else if (message.kind === "quality") this.#answerQuality(message.peers);
      else if (message.kind === "doorbell") this.#hangDoorbell(message.port);
      else options.onEvents(this.#packer.received(message.events));
    });
    const fail = (error: Error): void => {
      // The exit that follows an error is not a second failure.
      if (!this.#isClosing) options.onFailure(error);
      this.#isClosing = true;
    };
    this.#worker.on("error", fail);
    this.#ended = new Promise((resolve) => {
      this.#worker.on("exit", (code) => {
        this.#commands.close();
        this.#doorbell?.close();
        this.#doorbell = undefined;
        resolve();
        fail(new Error(`the messaging thread ended (${code})`));
      });
    });
  }

  /** Hands a command to the messaging thread. Never waits. */
  post(command: MessagingCommand): void {
    this.#packer.post(command);
  }

  /** Replaces the keys: the first one seals, all are accepted. */
  setKeys(keys: readonly ClusterKey[]): void {
    this.#post({ kind: "keys", keys });
  }

  /** Drops all traffic for `forMs`. The thread ends the isolation by itself. */
  cutOff(forMs: Millis): void {
    this.#post({ kind: "cut-off", forMs });
  }

  /** The thread's measurements of each peer's link quality. */
  quality(): Promise<readonly PeerQuality[]> {
    this.#post({ kind: "quality" });
    return new Promise((resolve) => this.#questions.push(resolve));
  }

  #answerQuality(peers: readonly PeerQuality[]): void {
    this.#questions.shift()?.(peers);
  }

  /** Ends the thread after any goodbye in progress. It does not send a goodbye itself. */
  async close(): Promise<void> {
    this.#isClosing = true;
    this.#post({ kind: "close" });
    const deadline = setTimeout(() => void this.#worker.terminate(), CLOSE_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(deadline);
  }

  #post(message: ToThread | CutInput): void {
    this.#packer.flush();
    this.#commands.write(message);
  }

  #wake(): void {
    if (this.#doorbell === undefined) this.#worker.postMessage(undefined);
    else this.#doorbell.ring();
  }

  #hangDoorbell(port: number): void {
    this.#doorbell = new Doorbell(port, () => {
      this.#doorbell = undefined;
      this.#wake();
    });
  }
}
