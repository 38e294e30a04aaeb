import type { WallTime } from "../../core/units.ts";
import type { ServiceSettings } from "../definition/service-definition.ts";
import type { ForwardingFault, ServerState } from "../network/service-health.ts";

/** A service in `paceline status --json`: as the node sees it that forwards it. */
export interface ServiceReport
  extends Pick<
    ServiceSettings,
    "name" | "protocol" | "address" | "port" | "mode" | "scheduler" | "resource" | "quorum"
  > {
  /** Which node forwards it; null: its address is up nowhere. */
  readonly node: string | null;
  /** Whose view it is; null: no node has told yet. */
  readonly seenBy: string | null;
  /** How many servers work. */
  readonly working: number;
  /** Where `quorum` is a weight: that of the servers that work, and whether it is enough. */
  readonly quorumWeight?: { readonly working: number; readonly isEnough: boolean };
  /** The server of last resort serves. */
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
  /** Taken out by hand: its connections may end, or were cut. */
  readonly takenOut?: "drain" | "disable";
  readonly since: WallTime | null;
  /** Its share of the new connections as it is now, and as it is defined. */
  readonly weight: number;
  readonly fullWeight: number;
  /** Why its last check failed; null: it did not. */
  readonly detail: string | null;
  /** Nodes that see it in another state: absent: none. */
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
