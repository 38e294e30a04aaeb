import type { Instant, Millis } from "../../core/units.ts";
import { OLDEST_LEVEL } from "../../model/cluster/peer.ts";
import type { DropReason, OpenedFrame } from "../../wire/frame.ts";
import type { FrameHeader } from "../../wire/frame-header.ts";
import type { WireMessage } from "../../wire/message.ts";
import { ADVERT_TYPE, decodeMessage } from "../../wire/message-codec.ts";
import { canonical } from "../peers/canonical-address.ts";
import type { Endpoint, MessagingContext } from "../peers/messaging-context.ts";

/** How often a sender at an unexpected address is reported, and how often its defined address is pinged. */
const TELL_EVERY_MS: Millis = 10_000;
const ASK_EVERY_MS: Millis = 1_000;
/** The minimum gap between advertisements to such a sender, as a share of the interval. */
const ANSWER_SHARE = 0.5;

interface Known {
  /** Addresses by the definition, now and before it was changed. */
  configured: ReadonlySet<string>;
  readonly former: Set<string>;
  /** Verified source addresses: the result of NAT, or of a definition that this node lacks. */
  readonly confirmed: Set<string>;
  toldAt: Instant;
  askedAt: Instant;
  answeredAt: Instant;
  unreadableAt: Instant;
  /** The last incarnation that was below `OLDEST_LEVEL`, and when it was reported. */
  older?: { readonly incarnation: number; readonly toldAt: Instant };
}

/** The drop reasons that affect every frame of a misconfigured node. */
const UNREADABLE: Partial<Record<DropReason, "key" | "version">> = {
  "unknown-key": "key",
  "not-authentic": "key",
  version: "version",
};

/**
 * Distinguishes this cluster's nodes from those of a copy. Cloned machines have the same cluster name, node
 * names and key, but different addresses. So an incarnation must begin at an address in the definition, much
 * as with corosync's `block_unlisted_ips`. Later frames may come from anywhere, because the guardian uses
 * another address after a crash.
 *
 * With NAT, all frames come from other addresses. So the node is pinged at its defined address, and the
 * source of the answer is accepted. Pings from any source are answered, always to the defined address.
 *
 * A node that was down while the others were readdressed knows only their old addresses. They hear it and
 * send it the new definition. A message for its current incarnation proves that the sender has heard it,
 * which a copy has not.
 */
export class OriginWatch {
  readonly #context: MessagingContext;
  readonly #nodes = new Map<string, Known>();

  constructor(context: MessagingContext) {
    this.#context = context;
  }

  configure(): void {
    const { nodes, haveMoved } = this.#context.config;
    for (const { name, addresses } of nodes) {
      const configured = new Set(addresses.map(canonical));
      const known = this.#nodes.get(name);
      if (known === undefined) this.#nodes.set(name, newNode(configured));
      else if (!sameSet(known.configured, configured)) {
        // The node may not know its new addresses yet. But if all nodes have moved, the old addresses may
        // belong to the cluster that this one was copied from.
        if (haveMoved) known.former.clear();
        else for (const address of known.configured) known.former.add(address);
        known.configured = configured;
      }
    }
  }

  /** Whether a new incarnation of a node may begin with a frame from there. */
  isExpected({ sender }: FrameHeader, { address }: Endpoint): boolean {
    const known = this.#nodes.get(sender);
    if (known === undefined) return true;
    const from = canonical(address);
    if (known.configured.has(from) || known.confirmed.has(from)) return true;
    return known.former.has(from) && this.#context.peers.get(sender)?.status !== "up";
  }

  /**
   * Handles a frame that begins an incarnation at an unexpected address. Returns true if an advertisement
   * should go there, since the sender may not receive frames at its defined address.
   */
  elsewhere({ header, body }: OpenedFrame, link: number, from: Endpoint): boolean {
    const known = this.#nodes.get(header.sender);
    if (known === undefined) return false;
    const message = header.type === ADVERT_TYPE ? undefined : decodeMessage(header.type, body);
    if (message !== undefined && this.#answered(known, header.sender, message, link, from))
      return false;
    this.#tell(known, header.sender, from);
    this.#ask(known, header.sender);
    return this.#shouldAnswer(known);
  }

  /** Reports a dropped frame for the node that has its source address, unless that node is up. */
  unreadable(reason: DropReason, from: Endpoint): void {
    const cause = UNREADABLE[reason];
    if (cause === undefined) return;
    const { now, peers } = this.#context;
    const address = canonical(from.address);
    for (const [node, known] of this.#nodes) {
      if (!known.configured.has(address) || now - known.unreadableAt < TELL_EVERY_MS) continue;
      const status = peers.get(node)?.status;
      if (status === undefined || status === "up") continue;
      known.unreadableAt = now;
      this.#context.emit({ kind: "unreadable", node, cause, at: now });
    }
  }

  /**
   * Whether a frame comes from a release that is too old, which its advertisements show. Such a node never comes up,
   * and our advertisements never list it as heard. So neither side puts the other in a view.
   */
  isOlder({ sender: node, incarnation }: FrameHeader, message: WireMessage): boolean {
    const known = this.#nodes.get(node);
    if (known === undefined) return false;
    const last = known.older?.incarnation === incarnation ? known.older : undefined;
    if (message.kind !== "advert") return last !== undefined;
    if ((message.body.level ?? 0) >= OLDEST_LEVEL) return false;
    const { now } = this.#context;
    if (last !== undefined && now - last.toldAt < TELL_EVERY_MS) return true;
    known.older = { incarnation, toldAt: now };
    this.#context.emit({ kind: "unreadable", node, cause: "version", isOlder: true, at: now });
    return true;
  }

  #answered(
    known: Known,
    sender: string,
    message: WireMessage,
    link: number,
    from: Endpoint,
  ): boolean {
    const { peers, self, incarnation, now } = this.#context;
    const peer = peers.get(sender);
    if (peer === undefined || message.kind === "advert" || message.to !== self) return false;
    if (message.kind === "pong" && peer.ponged(message.nonce, now) !== undefined) {
      known.confirmed.add(canonical(from.address));
      return true;
    }
    if ("toIncarnation" in message && message.toIncarnation === incarnation) {
      known.confirmed.add(canonical(from.address));
      return true;
    }
    const way = peer.links[link];
    if (message.kind !== "ping" || way === undefined) return false;
    this.#context.transmit(way, { kind: "pong", to: sender, nonce: message.nonce });
    return false;
  }

  /** Multicast needs no answer. The rate limit keeps two nodes from answering each other in a loop. */
  #shouldAnswer(known: Known): boolean {
    const { config, now } = this.#context;
    if (config.transport === "multicast") return false;
    if (now - known.answeredAt < ANSWER_SHARE * config.advertIntervalMs) return false;
    known.answeredAt = now;
    return true;
  }

  #ask(known: Known, sender: string): void {
    const { peers, now } = this.#context;
    const peer = peers.get(sender);
    if (peer === undefined || peer.status === "up" || now - known.askedAt < ASK_EVERY_MS) return;
    known.askedAt = now;
    this.#context.ping(peer);
  }

  #tell(known: Known, node: string, { address, port }: Endpoint): void {
    const { now } = this.#context;
    if (now - known.toldAt < TELL_EVERY_MS) return;
    known.toldAt = now;
    this.#context.emit({ kind: "elsewhere", node, address: `${address}:${port}`, at: now });
  }
}

function newNode(configured: ReadonlySet<string>): Known {
  const never = Number.NEGATIVE_INFINITY;
  const nowhere = { former: new Set<string>(), confirmed: new Set<string>() };
  return {
    configured,
    ...nowhere,
    toldAt: never,
    askedAt: never,
    answeredAt: never,
    unreadableAt: never,
  };
}

function sameSet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a.size === b.size && [...a].every((item) => b.has(item));
}
