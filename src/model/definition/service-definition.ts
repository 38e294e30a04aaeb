import type { Millis } from "../../core/units.ts";
import type { ForwardedServer, ForwardedService } from "../network/forwarding.ts";

/** A virtual server: connections to one address and port are spread over several servers. */
export interface ServiceSettings
  extends Pick<
    ForwardedService,
    "name" | "protocol" | "address" | "port" | "mode" | "scheduler" | "persistence"
  > {
  /** The primitive that holds the address. Its node forwards the service. */
  readonly resource: string;
  readonly servers: readonly ServerSettings[];
  /** The sorry server, used while fewer than `quorum` servers work. */
  readonly sorry?: { readonly address: string; readonly port: number };
  /** The minimum number of working servers or, with `quorumWeight`, their minimum total weight. */
  readonly quorum: number;
  /** Quorum is gained at `quorum + hysteresis`, and lost below `quorum - hysteresis`. */
  readonly quorumWeight?: { readonly hysteresis: number };
  /** `move`: the address moves to a node that reaches more servers. `withdraw`: no node below quorum holds it. */
  readonly belowQuorum: "move" | "withdraw";
  /** How long a recovered server gets a reduced share; 0 disables slow start. */
  readonly slowStartMs: Millis;
}

export interface ServerSettings extends ForwardedServer {
  /** A server without a check always counts as up. */
  readonly check: ServerCheck | undefined;
}

/** A server's health check. `port` defaults to the server's port. */
export type ServerCheck = {
  readonly intervalMs: Millis;
  /** The interval while a server is suspected; by default `intervalMs`. */
  readonly retryMs?: Millis;
  readonly timeoutMs: Millis;
  readonly rise: number;
  readonly fall: number;
  readonly port?: number;
} & (
  | { readonly kind: "tcp" | "ping" }
  | ({ readonly kind: "http" } & HttpCheckOptions)
  /** The command receives SERVER_NAME, SERVER_ADDRESS and SERVER_PORT. */
  | { readonly kind: "command"; readonly command: string }
  /** Any answer without an error passes. It must contain records if `name` is expected to have any. */
  | { readonly kind: "dns"; readonly name: string; readonly type: DnsType }
  | { readonly kind: "smtp"; readonly hello: string }
);

export interface HttpCheckOptions {
  readonly path: string;
  readonly tls: boolean;
  /** The value of the Host header. */
  readonly host?: string;
  /** The name by which a TLS server chooses its certificate; absent means `host`. */
  readonly sni?: string;
  /** The accepted status codes, as inclusive ranges. */
  readonly status: readonly { readonly from: number; readonly to: number }[];
  /** Text that the response must contain. */
  readonly body?: string;
  /** `USER:PASSWORD` for basic authentication. */
  readonly credentials?: string;
}

export const DEFAULT_STATUS: HttpCheckOptions["status"] = [{ from: 200, to: 399 }];

export const DNS_TYPES = ["A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"] as const;
export type DnsType = (typeof DNS_TYPES)[number];

/** The node attribute that says how many servers of a service work, as seen from the node. */
export function serviceAttribute(service: string): string {
  return `service-${service}`;
}

/** The value that is compared with `quorum`: the number or total weight of the working servers. */
export function quorumStrength(
  { quorumWeight }: Pick<ServiceSettings, "quorumWeight">,
  working: readonly Pick<ForwardedServer, "weight">[],
): number {
  if (quorumWeight === undefined) return working.length;
  return working.reduce((sum, { weight }) => sum + weight, 0);
}

/** Identifies a server across services: `web/web1`. Names cannot contain a slash. */
export function serverId(service: string, server: string): string {
  return `${service}/${server}`;
}

export function serverIds({
  services = [],
}: {
  readonly services?: readonly ServiceSettings[];
}): string[] {
  return services.flatMap(({ name, servers }) => servers.map((each) => serverId(name, each.name)));
}
