/** The services that a node's kernel should forward. Equal inputs give equal tables. */
export interface ForwardingTable {
  readonly services: readonly ForwardedService[];
}

export interface ForwardedService {
  readonly name: string;
  readonly protocol: "tcp" | "udp";
  /** An IP literal in its shortest form, without a prefix. */
  readonly address: string;
  readonly port: number;
  /**
   * - `nat` rewrites the destination. This node must be the server's gateway, so that replies pass
   *   it.
   * - `masquerade` also rewrites the source. Any server replies through this node, but cannot see
   *   the client's address.
   * - `direct` rewrites only the hardware address.
   * - `tunnel` uses IPIP.
   */
  readonly mode: "nat" | "masquerade" | "direct" | "tunnel";
  readonly scheduler: "random" | "round-robin" | "source-hash" | "least-connections";
  /** How long a client stays with its server, in ms. With null, each connection is balanced separately. */
  readonly persistence: number | null;
  readonly servers: readonly ForwardedServer[];
  /** It is unknown which servers work. Packets are dropped, so that clients retry and are not reset. */
  readonly isPaused?: true;
}

/** Whether each client is bound to one server, which may hold its session. */
export function hasClientAffinity({
  persistence,
  scheduler,
}: Pick<ForwardedService, "persistence" | "scheduler">): boolean {
  return persistence !== null || scheduler === "source-hash";
}

export interface ForwardedServer {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** With 0, the server keeps its connections and gets no new ones. A server that gets no traffic is not listed. */
  readonly weight: number;
}

/** How a node's kernel forwards a service, for status, metrics and logs. */
export interface ServiceForwarding {
  readonly name: string;
  readonly by: "nftables" | "ipvs" | "nothing";
  readonly remarks: readonly ForwardingRemark[];
  readonly isPaused?: true;
}

/** A deviation from the definition. The messages are in forwarding-words.ts. */
export interface ForwardingRemark {
  readonly code:
    | "TAKES_TURNS"
    | "NEEDS_IPVS"
    | "NO_NFTABLES"
    | "NO_CONNTRACK"
    | "NOT_TAKEN_UP"
    | "SETTING_REFUSED"
    | "FIREWALL"
    | "REFUSED";
  /** The error from the kernel or its tool, or a file name. */
  readonly detail?: string;
  /** A command that fixes the problem. */
  readonly remedy?: string;
  /** No client of the service is served. */
  readonly isFatal?: boolean;
}
