/** How this host reaches the clients and servers of one service. */
export interface HostPaths {
  /** The interfaces that have an address, except `lo`. */
  readonly interfaces: readonly string[];
  /** The interface in the network of the service's address, if any. */
  readonly front?: string | undefined;
  /** In the order of the service's servers. */
  readonly servers: readonly ServerPath[];
  /** This host has the service's address on `lo`, as a server in mode direct does. */
  readonly hasLoopbackAddress?: boolean;
}

export interface ServerPath {
  /** Absent for this host and for a server without a route. */
  readonly interface?: string | undefined;
  /** The server is in the network of the service's address. */
  readonly isNear?: boolean;
  /** The server runs on this host. */
  readonly isLocal?: boolean;
  /** The server has the address of a node of the cluster. */
  readonly isNode?: boolean;
}
