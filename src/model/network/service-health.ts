import type { WallTime } from "../../core/units.ts";

/**
 * `unknown`: not checked yet; `suspected`: it fails now and then, and gets connections only where no
 * other server could; `maintenance`: taken out by hand, whatever its check says.
 */
export type ServerState = "unknown" | "up" | "suspected" | "down" | "maintenance";

/** How a node sees a server. */
export interface ServerStanding {
  readonly name: string;
  readonly state: ServerState;
  readonly since: WallTime;
  /** Its share of the new connections, as it is now. */
  readonly weight: number;
  /** Why its last check failed; absent: it did not. */
  readonly detail?: string;
}

/** How a node sees the servers of a service. */
export interface ServiceStanding {
  readonly name: string;
  readonly servers: readonly ServerStanding[];
  readonly faults?: readonly ForwardingFault[];
  /** The server of last resort serves, or would. */
  readonly isSorry?: true;
  /** Where weights count: they are enough. Else it follows from the servers. */
  readonly hasQuorum?: boolean;
}

/** A reason why a node does not forward a service. The text is included for releases that do not know the code. */
export interface ForwardingFault {
  readonly code: string;
  readonly message: string;
  readonly hint: string;
}
