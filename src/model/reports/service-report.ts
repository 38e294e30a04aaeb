import type { WallTime } from "../../core/units.ts";
import type { ServiceSettings } from "../definition/service-definition.ts";
import type { ForwardingFault, ServerState } from "../network/service-health.ts";

/** A service in `paceline status --json`, as seen by the node that forwards it. */
export interface ServiceReport
  extends Pick<
    ServiceSettings,
    "name" | "protocol" | "address" | "port" | "mode" | "scheduler" | "resource" | "quorum"
  > {
  /** The forwarding node; null if no node holds the address. */
  readonly node: string | null;
  /** The node whose view this is; null if none has reported yet. */
  readonly seenBy: string | null;
  /** How many servers work. */
  readonly working: number;
  /** For a weighted quorum: the total weight of the working servers, and whether it suffices. */
  readonly quorumWeight?: { readonly working: number; readonly isEnough: boolean };
  /** The sorry server gets the connections. */
  readonly isSorry?: true;
  readonly servers: readonly ServerReport[];
  /** Nodes that cannot forward the service; absent if there are none. */
  readonly faults?: readonly (ForwardingFault & { readonly node: string })[];
}

export interface ServerReport {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly state: ServerState;
  /** The operator's override, if any. */
  readonly takenOut?: "drain" | "disable";
  readonly since: WallTime | null;
  /** Its current share of new connections. `fullWeight` is the configured share. */
  readonly weight: number;
  readonly fullWeight: number;
  /** The reason why the last check failed, if it did. */
  readonly detail: string | null;
  /** The nodes that see the server in a different state, if any. */
  readonly otherwise?: readonly { readonly node: string; readonly state: ServerState }[];
}

/** Whether enough servers work. */
export function hasQuorum({
  working,
  quorum,
  quorumWeight,
}: Pick<ServiceReport, "working" | "quorum" | "quorumWeight">): boolean {
  return quorumWeight?.isEnough ?? working >= quorum;
}

/** How many servers work, and what is lacking: `1 of 3 servers work, and it needs 2`. */
export function quorumText(
  working: number,
  servers: number,
  quorum: number,
  weight?: number,
): string {
  const all = `${working} of ${servers} servers work`;
  if (weight === undefined) return `${all}, and it needs ${quorum}`;
  return `${all}, with weight ${weight}, and it needs weight ${quorum}`;
}
