import type { Instant, Millis } from "../../core/units.ts";
import type { IncidentRecorder } from "../timeline/incident-recorder.ts";
import type { EventQueue } from "./node-events.ts";
import type { NodeFacts } from "./node-facts.ts";
import type { NodeOutput } from "./node-io.ts";
import type { NodeMessage } from "./node-message.ts";
import type { ReadClock } from "./read-clock.ts";
import type { RecordWriter } from "./record-writer.ts";

/** The interface through which a part acts: it emits outputs, queues events and sends messages. */
export interface ThisNode extends NodeFacts {
  readonly clock: ReadClock;
  readonly events: EventQueue;
  readonly records: RecordWriter;
  /** The pending messages from this node to itself. */
  readonly toSelf: NodeMessage[];
  /** The outputs of the current step. */
  readonly out: NodeOutput[];
  readonly incidents: IncidentRecorder;
  /** This node has no quorum, and its grace period has not ended. */
  readonly isInGrace: boolean;
  /** Some members have a contradicting history, and do not follow this node. */
  readonly isStateDisputed: boolean;
  /** The grace period of this node; 0 if none is in force. */
  readonly graceMs: Millis;
  /** The nodes that were last heard with a release before 0.4. They are never members. */
  olderNodes(): readonly string[];
  silenceOf(peer: string): Silence | undefined;
  /** Sends a message. A message to this node itself is delivered within the same step. */
  send(node: string, message: NodeMessage): void;
}

export interface Silence {
  readonly name: string;
  /** Undefined if it has not been a member since this daemon started. */
  readonly incarnation: number | undefined;
  /** When it left the view. */
  readonly since: Instant;
  /** The grace period counts from here. */
  countsFrom: Instant;
  /** In the last view it may still have had quorum. */
  mayBeQuorate: boolean;
  /** Its power devices say that it is off. */
  isOff: boolean;
  /** The end of its grace period has been logged. */
  isReported: boolean;
}
