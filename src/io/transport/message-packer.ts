import { type Note, note } from "../../core/note.ts";
import type { MessagingCommand, PeerEvent } from "../../model/cluster/peer.ts";
import { FEW_BYTES, packed, unpacked } from "./message-packs.ts";

/**
 * Packs messages on the main thread, so that compression cannot delay a heartbeat. The first
 * message of a turn to a peer is sent immediately, and the rest in one pack at the end of the turn.
 */
export class MessagePacker {
  readonly #post: (command: MessagingCommand) => void;
  /** Peers that are up. */
  readonly #readers = new Set<string>();
  readonly #held = new Map<string, Uint8Array[]>();

  constructor(post: (command: MessagingCommand) => void) {
    this.#post = post;
  }

  post(command: MessagingCommand): void {
    if (command.kind === "advertise") {
      this.#post({ kind: "advertise", body: { ...command.body, readsPacks: true } });
    } else if (command.kind === "send" && this.#readers.has(command.to)) this.#send(command);
    else {
      if (command.kind !== "send" && command.kind !== "main-alive") this.flush();
      this.#post(command);
    }
  }

  /** The same events, with each pack replaced by its messages. */
  received(events: readonly (PeerEvent | Note)[]): (PeerEvent | Note)[] {
    return events.flatMap<PeerEvent | Note>((event) => {
      if (event.kind === "peer-up") this.#readers.add(event.node);
      else if (event.kind === "peer-down") this.#readers.delete(event.node);
      if (event.kind !== "message") return event;
      const messages = unpacked(event.payload);
      if (messages.length > 0) return messages.map((payload) => ({ ...event, payload }));
      const message = `messages from ${event.node} could not be unpacked and are lost; this is a bug, please report it`;
      return note("error", "pack-damaged", message, { node: event.node });
    });
  }

  flush(): void {
    for (const [to, messages] of this.#held) {
      for (const payload of packed(messages)) this.#post({ kind: "send", to, payload });
    }
    this.#held.clear();
  }

  #send(command: Extract<MessagingCommand, { kind: "send" }>): void {
    const { to, payload } = command;
    // A tick scheduled from a microtask runs after all microtasks, which is how agent results
    // arrive.
    if (this.#held.size === 0) queueMicrotask(() => process.nextTick(() => this.flush()));
    const held = this.#held.get(to);
    if (held !== undefined) held.push(payload);
    else if (payload.length > FEW_BYTES) this.#held.set(to, [payload]);
    else {
      this.#held.set(to, []);
      this.#post(command);
    }
  }
}
