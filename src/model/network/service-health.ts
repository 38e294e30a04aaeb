import type { WallTime } from "../../core/units.ts";

/**
 * `unknown`: not checked yet. `suspected`: fails intermittently, and gets connections only if other
 * servers cannot take them. `maintenance`: drained or disabled by an operator, regardless of its
 * check.
 */
export type ServerState = "unknown" | "up" | "suspected" | "down" | "maintenance";

/** How a node sees a server. */
export interface ServerStatus {
  readonly name: string;
  readonly state: ServerState;
  readonly since: WallTime;
  /** Its current share of new connections. */
  readonly weight: number;
  /** The reason why the last check failed, if it did. */
  readonly detail?: string;
}

/** How a node sees the servers of a service. */
export interface ServiceStatus {
  readonly name: string;
  readonly servers: readonly ServerStatus[];
  readonly faults?: readonly ForwardingFault[];
  /** The sorry server gets the connections while this node holds the address. */
  readonly isSorry?: true;
  /** Present for a weighted quorum. Otherwise quorum follows from `servers`. */
  readonly hasQuorum?: boolean;
}

/** A reason why a node does not forward a service. The text is included for releases that do not know the code. */
export interface ForwardingFault {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}
