import type { Note } from "../../core/note.ts";
import type { CutInput } from "../../messaging/isolatable-messaging.ts";
import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";
import type { MessagingConfig, PeerEvent, PeerQuality } from "../../model/cluster/peer.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";

/** The start parameters of the messaging thread. */
export interface ThreadStart {
  readonly config: MessagingConfig;
  readonly incarnation: number;
  readonly keys: readonly ClusterKey[];
  /** Carries the main thread's commands; see `thread-stream.ts`. */
  readonly memory: SharedArrayBuffer;
  /** The process was started with SINGLE_THREADED_GC; see `thread-priority.ts`. */
  readonly hasSingleThreadedGc: boolean;
}

/** From the main thread to the messaging thread. */
export type ToThread = CutInput | { readonly kind: "close" } | { readonly kind: "quality" };

/** From the messaging thread to the main thread. */
export type FromThread =
  | { readonly kind: "events"; readonly events: readonly (PeerEvent | Note)[] }
  | { readonly kind: "started" }
  /** The port of the thread's doorbell. Until it is known, an empty message wakes the thread. */
  | { readonly kind: "doorbell"; readonly port: number }
  | { readonly kind: "quality"; readonly peers: readonly PeerQuality[] }
  | { readonly kind: "interim"; readonly frames: InterimFrames };

/**
 * Copies bytes into a buffer that can be transferred. Transferring a view would move its whole
 * underlying buffer.
 */
export function detached(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}
