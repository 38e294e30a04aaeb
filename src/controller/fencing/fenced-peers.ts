import { saysOff } from "../../cib/away-nodes.ts";
import { earliest } from "../../core/timers.ts";
import type { Instant, Millis } from "../../core/units.ts";
import type { Membership } from "../../membership/membership.ts";
import type { FencingRecord } from "../../model/cluster/cib.ts";
import type { PeerEvent } from "../../model/cluster/peer.ts";
import type { ThisNode } from "../contracts/this-node.ts";
import { survivalNote } from "./not-off.ts";

/** Frames that a node sent before it was fenced arrive within this time. */
const ECHO_MS: Millis = 2_000;

/** The failure detector needs at most slightly more than three intervals. */
const MISSED_INTERVALS = 5;

type PeerHeardEvent = Extract<PeerEvent, { readonly kind: "peer-up" | "peer-advert" }>;

/** The incarnation of a member that a fencing should have ended. */
interface FencedIncarnation {
  readonly incarnation: number;
  readonly record: FencingRecord;
  /** Frames sent before the fencing have arrived by this time. */
  readonly echoUntil: Instant;
  /** If the node is off, the failure detector has noticed by this time. */
  readonly silentBy: Instant;
  /** The node's last event, unless it has fallen silent since. */
  said: PeerHeardEvent | undefined;
}

/** Keeps a fenced incarnation out of the view, although its last frames may still arrive. */
export class FencedPeers {
  readonly #node: ThisNode;
  readonly #membership: Membership;
  /** Nodes that have joined since the last fencing of them began. */
  readonly #joinedSince = new Set<string>();
  readonly #fencedIncarnations = new Map<string, FencedIncarnation>();

  constructor(node: ThisNode, membership: Membership) {
    this.#node = node;
    this.#membership = membership;
  }

  /**
   * Handles a committed fencing record. Every node drops a fenced member from its view at once, without waiting for
   * the failure detector. Otherwise plans would still use the member, and a new DC would assume that it has returned
   * and fence it again once it is lost. A record that arrives late is ignored, because the member may have been
   * spared or have returned long ago.
   */
  recorded(record: FencingRecord, isLate: boolean): void {
    if (record.outcome === "pending") this.#joinedSince.delete(record.target);
    // A node that has joined since was spared by its watchdog, for example, or has restarted.
    else if (saysOff(record) && record.over !== true && !this.#joinedSince.has(record.target)) {
      if (!isLate) this.#drop(record);
    }
  }

  #drop(record: FencingRecord): void {
    const node = this.#node;
    const { target: name, incarnation: fenced } = record;
    const incarnation = node.view?.peers.find((peer) => peer.name === name)?.incarnation;
    if (incarnation === undefined || incarnation !== fenced) return;
    const { now } = node;
    const echoUntil = now + ECHO_MS;
    const silentBy = echoUntil + MISSED_INTERVALS * node.definition.messaging.advertIntervalMs;
    const said = this.#membership.said(now, name);
    this.#fencedIncarnations.set(name, { incarnation, record, echoUntil, silentBy, said });
    const reason = "silent";
    const event = {
      kind: "peer-down",
      node: name,
      incarnation,
      reason,
      lastHeard: now,
      at: now,
    } as const;
    node.events.add("membership", { kind: "peer", event });
  }

  /** Whether an event is a delayed frame from an incarnation that was just fenced. */
  isEcho(event: PeerEvent): boolean {
    if (event.kind !== "peer-up" && event.kind !== "peer-advert" && event.kind !== "peer-down") {
      return false;
    }
    const fenced = this.#fencedIncarnations.get(event.node);
    if (fenced === undefined) return false;
    if (event.kind === "peer-down") {
      if (event.incarnation === fenced.incarnation) fenced.said = undefined;
      return false;
    }
    const isSame = event.incarnation <= fenced.incarnation;
    if (isSame && this.#node.now < fenced.echoUntil) {
      fenced.said = event;
      return true;
    }
    this.#fencedIncarnations.delete(event.node);
    if (isSame) this.#node.out.push(survivalNote(fenced.record));
    return false;
  }

  /** Takes fenced nodes back into the view if they are still heard after `silentBy`, since they were not switched off. */
  tick(): void {
    const node = this.#node;
    for (const [name, { record, said, silentBy }] of this.#fencedIncarnations) {
      if (said === undefined || node.now < silentBy) continue;
      this.#fencedIncarnations.delete(name);
      node.out.push(survivalNote(record));
      node.events.add("membership", { kind: "peer", event: { ...said, at: node.now } });
    }
  }

  joined(names: readonly string[]): void {
    for (const name of names) this.#joinedSince.add(name);
  }

  nextDeadline(): Instant | undefined {
    return earliest(
      [...this.#fencedIncarnations.values()].map(({ said, silentBy }) => said && silentBy),
    );
  }
}
