/** The interfaces of a node with their addresses and routes, as the kernel reports them. */
export interface NetworkState {
  readonly interfaces: readonly InterfaceState[];
  /** Of the main tables, those of the interfaces' own subnets included; absent: not known. */
  readonly routes?: readonly RouteState[];
}

export interface InterfaceState {
  readonly name: string;
  /** Enabled by the administrator: `ip link set NAME up`. */
  readonly isUp: boolean;
  /** It could send now: the cable is in, and the other end is there. */
  readonly hasCarrier: boolean;
  /** No other host reaches its addresses, as those of lo on a real server. */
  readonly isLocal?: boolean;
  /** Each with its prefix length: 10.0.0.1/24. */
  readonly addresses: readonly string[];
}

export interface RouteState {
  /** 10.0.0.0/24, ::/0. */
  readonly to: string;
  readonly interface: string;
  /** It leads to other networks through a gateway. */
  readonly hasGateway?: boolean;
}
