import type { Instant, Millis, WallTime } from "../../core/units.ts";
import type { View } from "../../membership/view.ts";
import type { Cib } from "../../model/cluster/cib.ts";
import type { Definition } from "../../model/definition/definition.ts";
import type { Silence } from "../grace/silences.ts";
import type { ElectionState } from "../leadership/node-leadership.ts";
import type { NodeParts } from "../node-parts.ts";
import type { IncidentRecorder } from "../timeline/incident-recorder.ts";
import { EventQueue } from "./node-events.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { NodeOutput } from "./node-io.ts";
import { type Coordination, encodeMessage, type NodeMessage } from "./node-message.ts";
import type { NodeOptions } from "./node-start.ts";
import { ReadClock } from "./read-clock.ts";

/** The parts whose state it shows. */
type Known = Pick<
  NodeParts,
  "peers" | "grace" | "leadership" | "definition" | "planning" | "reports"
>;

/**
 * This node as its parts see it: what they may know of it, and how they act. A step's outputs, what the parts
 * want of each other and what other nodes are told all pass here. What it says of the parts it reads from them:
 * it keeps none of their state.
 */
export class ThisNode implements NodeFacts {
  readonly self: string;
  readonly incarnation: number;
  readonly clock: ReadClock;
  /** What the parts want of each other. */
  readonly events: EventQueue;
  /** Messages of this node to itself. */
  readonly toSelf: NodeMessage[] = [];
  now: Instant;
  out: NodeOutput[] = [];
  readonly #known: Known;
  /** Asked for many times in each step. */
  #inView:
    | { readonly view: View | undefined; readonly members: ReadonlyMap<string, number> }
    | undefined;

  constructor(options: NodeOptions, known: Known) {
    const { self, incarnation, now } = options;
    this.self = self;
    this.incarnation = incarnation;
    this.now = now;
    this.clock = new ReadClock(options.wall, now);
    this.events = new EventQueue(incarnation);
    this.#known = known;
  }

  get view(): View | undefined {
    return this.#known.peers.view;
  }

  get incarnations(): ReadonlyMap<string, number> {
    return this.#known.peers.incarnations;
  }

  get election(): ElectionState {
    return this.#known.leadership.election;
  }

  get by(): Coordination | undefined {
    return this.#known.planning.coordinator.by;
  }

  get definition(): Definition {
    return this.#known.definition.force.definition;
  }

  get cib(): Cib {
    return this.#known.definition.store.cib;
  }

  /** For the timeline. */
  get incidents(): IncidentRecorder {
    return this.#known.reports.incidents;
  }

  /** This node has no quorum, and its grace has not ended. */
  get isInGrace(): boolean {
    return this.#known.grace.ownUntil(this) !== undefined;
  }

  /** The grace period of this node; 0 if none is in force. */
  get graceMs(): Millis {
    return this.#known.grace.agreement.ownGraceMs(this);
  }

  silenceOf(peer: string): Silence | undefined {
    return this.#known.grace.silences.get(peer);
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

  /** Sends a message to a node; what is meant for this node is delivered within the same step. */
  tell(node: string, message: NodeMessage): void {
    if (node === this.self) {
      this.toSelf.push(message);
      return;
    }
    const payload = encodeMessage(message);
    this.out.push({ kind: "messaging", command: { kind: "send", to: node, payload } });
  }
}
