import type { Millis } from "../../core/units.ts";
import type { ForwardedServer, ForwardedService } from "../network/forwarding.ts";

/** A virtual server: connections to one address and port are spread over several servers. */
export interface ServiceSettings
  extends Pick<
    ForwardedService,
    "name" | "protocol" | "address" | "port" | "mode" | "scheduler" | "persistence"
  > {
  /** The primitive that puts the address up; the node on which it is active forwards. */
  readonly resource: string;
  readonly servers: readonly ServerSettings[];
  /** Serves while fewer than `quorum` servers do. */
  readonly sorry?: { readonly address: string; readonly port: number };
  /** So many servers must work for the service to count as working; with `quorumWeight` it is their weight. */
  readonly quorum: number;
  /** `quorum` is gained with so much more weight, and lost with so much less. */
  readonly quorumWeight?: { readonly hysteresis: number };
  /** With fewer: `move`: another node gets the address if it sees more; `withdraw`: no such node has it. */
  readonly belowQuorum: "move" | "withdraw";
  /** How long a server that is back gets less than its share; 0: not at all. */
  readonly slowStartMs: Millis;
}

export interface ServerSettings extends ForwardedServer {
  /** Undefined: it is taken to work always. */
  readonly check: ServerCheck | undefined;
}

/** How a server is asked whether it works. `port`: where, if not where it serves. */
export type ServerCheck = {
  readonly intervalMs: Millis;
  /** So soon a server is asked again that has just begun to fail; absent: as ever. */
  readonly retryMs?: Millis;
  readonly timeoutMs: Millis;
  readonly rise: number;
  readonly fall: number;
  readonly port?: number;
} & (
  | { readonly kind: "tcp" | "ping" }
  | ({ readonly kind: "http" } & HttpQuestion)
  /** Told the server by SERVER_NAME, SERVER_ADDRESS and SERVER_PORT. */
  | { readonly kind: "command"; readonly command: string }
  /** Any answer without an error will do, and one with records if `name` is to have some. */
  | { readonly kind: "dns"; readonly name: string; readonly type: DnsType }
  | { readonly kind: "smtp"; readonly hello: string }
);

export interface HttpQuestion {
  readonly path: string;
  readonly tls: boolean;
  /** The name of the site, as the header Host has it. */
  readonly host?: string;
  /** The name by which a TLS server chooses its certificate; absent: `host`. */
  readonly sni?: string;
  /** Which statuses are well, both ends included. */
  readonly status: readonly { readonly from: number; readonly to: number }[];
  /** What the answer must contain. */
  readonly body?: string;
  /** `USER:PASSWORD` for basic authentication. */
  readonly credentials?: string;
}

export const DEFAULT_STATUS: HttpQuestion["status"] = [{ from: 200, to: 399 }];

export const DNS_TYPES = ["A", "AAAA", "CNAME", "MX", "NS", "PTR", "SOA", "SRV", "TXT"] as const;
export type DnsType = (typeof DNS_TYPES)[number];

/** The node attribute that says how many servers of a service work, as seen from the node. */
export function serviceAttribute(service: string): string {
  return `service-${service}`;
}

/** What is compared with `quorum`, of servers that work. */
export function quorumStrength(
  { quorumWeight }: Pick<ServiceSettings, "quorumWeight">,
  working: readonly Pick<ForwardedServer, "weight">[],
): number {
  if (quorumWeight === undefined) return working.length;
  return working.reduce((sum, { weight }) => sum + weight, 0);
}

/** A server among those of all services: `web/web1`. No name has a slash in it. */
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
