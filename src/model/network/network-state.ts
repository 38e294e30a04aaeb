/** The interfaces of a node with their addresses and routes, as the kernel reports them. */
export interface NetworkState {
  readonly interfaces: readonly InterfaceState[];
  /** The routes of the main tables, including connected subnets; absent if unknown. */
  readonly routes?: readonly RouteState[];
}

export interface InterfaceState {
  readonly name: string;
  /** Enabled by the administrator: `ip link set NAME up`. */
  readonly isUp: boolean;
  readonly hasCarrier: boolean;
  /** Other hosts cannot reach its addresses, as with lo on a real server. */
  readonly isLocal?: boolean;
  /** Each with its prefix length: 10.0.0.1/24. */
  readonly addresses: readonly string[];
  /** Its global IPv4 addresses, in the order in which the kernel considers them as a source; absent with fewer than two. */
  readonly sources?: readonly string[];
}

export interface RouteState {
  /** 10.0.0.0/24, ::/0. */
  readonly to: string;
  readonly interface: string;
  /** It leads to other networks through a gateway. */
  readonly hasGateway?: boolean;
}
