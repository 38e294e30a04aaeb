/** What the kernel of a node is to forward: a pure value, the same for the same input. */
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
   * `nat`: packets get the server's address, and its answers must come back through this node, which
   * is its gateway; `masquerade`: they get this node's address as their source too, so that any server
   * answers here, and doesn't see who the client is; `direct`: they only get the server's hardware
   * address; `tunnel`: IPIP.
   */
  readonly mode: "nat" | "masquerade" | "direct" | "tunnel";
  readonly scheduler: "random" | "round-robin" | "source-hash" | "least-connections";
  /** How long a client stays with its server, in ms; null: each connection anew. */
  readonly persistence: number | null;
  readonly servers: readonly ForwardedServer[];
  /** It is unknown which servers work. Packets are dropped, so that clients retry and are not reset. */
  readonly isPaused?: true;
}

/** Clients have a server of their own, which may know more of them than others do. */
export function hasOwnClients({
  persistence,
  scheduler,
}: Pick<ForwardedService, "persistence" | "scheduler">): boolean {
  return persistence !== null || scheduler === "source-hash";
}

export interface ForwardedServer {
  readonly name: string;
  readonly address: string;
  readonly port: number;
  /** 0: keeps its connections and gets no new ones. A server that is to get nothing at all is not in the list. */
  readonly weight: number;
}

/** How a node's kernel carries out its table: what status, metrics and logs tell of it. */
export interface ServiceForwarding {
  readonly name: string;
  readonly by: "nftables" | "ipvs" | "nothing";
  readonly remarks: readonly ForwardingRemark[];
  readonly isPaused?: true;
}

/** What is not as the definition asks; in words: forwarding-words.ts. */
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
  /** What the kernel or its tool said, or a file. */
  readonly detail?: string;
  /** A command that helps. */
  readonly remedy?: string;
  /** No client of the service is served. */
  readonly isFatal?: boolean;
}
