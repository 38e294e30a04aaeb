import type { Instant, Millis, WallTime } from "../core/units.ts";
import type { View } from "../membership/view.ts";
import type { Cib } from "../model/cluster/cib.ts";
import type { Definition } from "../model/definition/definition.ts";
import { EventQueue } from "./contracts/node-events.ts";
import type { ElectionState } from "./contracts/node-facts.ts";
import type { NodeOutput } from "./contracts/node-io.ts";
import { type Coordination, encodeMessage, type NodeMessage } from "./contracts/node-message.ts";
import type { NodeOptions } from "./contracts/node-start.ts";
import { ReadClock } from "./contracts/read-clock.ts";
import { RecordWriter } from "./contracts/record-writer.ts";
import type { Silence, ThisNode } from "./contracts/this-node.ts";
import type { ClusterDefinition } from "./definition/cluster-definition.ts";
import type { Grace } from "./grace/grace.ts";
import type { Leadership } from "./leadership/node-leadership.ts";
import type { Peers } from "./peers/peers.ts";
import type { Planning } from "./planning/node-planning.ts";
import type { Reports } from "./reports/node-reports.ts";
import type { IncidentRecorder } from "./timeline/incident-recorder.ts";

/** The parts whose state the context exposes. */
interface ExposedParts {
  readonly peers: Peers;
  readonly grace: Grace;
  readonly leadership: Leadership;
  readonly definition: ClusterDefinition;
  readonly planning: Planning;
  readonly reports: Reports;
}

/** Implements `ThisNode`. It reads the state of the parts on demand and keeps no copy of it. */
export class NodeContext implements ThisNode {
  readonly self: string;
  readonly incarnation: number;
  readonly clock: ReadClock;
  readonly events: EventQueue;
  readonly records: RecordWriter = new RecordWriter(this);
  readonly toSelf: NodeMessage[] = [];
  now: Instant;
  out: NodeOutput[] = [];
  readonly #parts: ExposedParts;
  /** Caches `members()`, which is called many times in each step. */
  #inView:
    | { readonly view: View | undefined; readonly members: ReadonlyMap<string, number> }
    | undefined;

  constructor(options: NodeOptions, parts: ExposedParts) {
    const { self, incarnation, now } = options;
    this.self = self;
    this.incarnation = incarnation;
    this.now = now;
    this.clock = new ReadClock(options.wall, now);
    this.events = new EventQueue(incarnation);
    this.#parts = parts;
  }

  get view(): View | undefined {
    return this.#parts.peers.view;
  }

  get incarnations(): ReadonlyMap<string, number> {
    return this.#parts.peers.incarnations;
  }

  get election(): ElectionState {
    return this.#parts.leadership.election;
  }

  get by(): Coordination | undefined {
    return this.#parts.planning.coordinator.by;
  }

  get definition(): Definition {
    return this.#parts.definition.active.definition;
  }

  get cib(): Cib {
    return this.#parts.definition.store.cib;
  }

  get incidents(): IncidentRecorder {
    return this.#parts.reports.incidents;
  }

  get isInGrace(): boolean {
    return this.#parts.grace.ownUntil(this) !== undefined;
  }

  get isStateDisputed(): boolean {
    return this.#parts.definition.active.isDisputed;
  }

  get graceMs(): Millis {
    return this.#parts.grace.agreement.ownGraceMs(this);
  }

  olderNodes(): readonly string[] {
    return this.#parts.peers.versions.olderNodes();
  }

  silenceOf(peer: string): Silence | undefined {
    return this.#parts.grace.silences.get(peer);
  }

  wall(): WallTime {
    return this.clock.wall(this.now);
  }

  members(): ReadonlyMap<string, number> {
    if (this.#inView !== undefined && this.#inView.view === this.view) return this.#inView.members;
    const members = new Map([[this.self, this.incarnation]]);
    for (const peer of this.view?.peers ?? []) members.set(peer.name, peer.incarnation);
    this.#inView = { view: this.view, members };
    return members;
  }

  send(node: string, message: NodeMessage): void {
    if (node === this.self) {
      this.toSelf.push(message);
      return;
    }
    const payload = encodeMessage(message);
    this.out.push({ kind: "messaging", command: { kind: "send", to: node, payload } });
  }
}
