import type { Note } from "../../core/note.ts";
import type { CutInput } from "../../messaging/isolatable-messaging.ts";
import type { InterimFrames } from "../../messaging/peers/interim-frames.ts";
import type { MessagingConfig, PeerEvent, PeerQuality } from "../../model/cluster/peer.ts";
import type { ClusterKey } from "../../wire/cluster-key.ts";

/** What the messaging thread is started with. */
export interface ThreadStart {
  readonly config: MessagingConfig;
  readonly incarnation: number;
  readonly keys: readonly ClusterKey[];
  /** What the main thread says comes here; see `thread-stream.ts`. */
  readonly memory: SharedArrayBuffer;
  /** The process was started with COLLECT_ALONE; see `thread-priority.ts`. */
  readonly collectsAlone: boolean;
}

/** From the main thread to the messaging thread. */
export type ToThread = CutInput | { readonly kind: "close" } | { readonly kind: "quality" };

/** From the messaging thread to the main thread. */
export type FromThread =
  | { readonly kind: "events"; readonly events: readonly (PeerEvent | Note)[] }
  | { readonly kind: "started" }
  /** The port of its doorbell. Until then it is woken by an empty message. */
  | { readonly kind: "doorbell"; readonly port: number }
  | { readonly kind: "quality"; readonly peers: readonly PeerQuality[] }
  | { readonly kind: "interim"; readonly frames: InterimFrames };

/**
 * Bytes in a buffer of their own, to be handed over without a copy. A view on a larger buffer would
 * take all of it along.
 */
export function detached(bytes: Uint8Array): Uint8Array<ArrayBuffer> {
  return new Uint8Array(bytes);
}
