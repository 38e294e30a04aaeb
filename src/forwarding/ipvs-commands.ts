import type {
  ForwardedServer,
  ForwardedService,
  ForwardingTable,
} from "../model/network/forwarding.ts";
import { socketAddress } from "./nft-names.ts";

/**
 * Returns the input for `ipvsadm --restore` that makes our IPVS services match `table`. IPVS has
 * one shared table and no transactions, so foreign services are left alone, and new servers are
 * added before old ones are removed.
 *
 * `current` is the output of `ipvsadm --save --numeric`. `ours` has the `serviceKey` of each
 * service that paceline added.
 */
export function ipvsCommands(
  table: ForwardingTable,
  current: string,
  ours: readonly string[],
): string {
  const known = readSavedServices(current);
  const wanted = table.services.map(serviceKey);
  const gone = ours.filter((key) => known.has(key) && !wanted.includes(key));
  const lines = table.services.flatMap((service) => {
    const servers = known.get(serviceKey(service));
    return [
      `${servers === undefined ? "-A" : "-E"} ${serviceKey(service)} ${serviceOptions(service)}`,
      ...serverLines(service, servers ?? []),
    ];
  });
  return [...lines, ...gone.map((key) => `-D ${key}`)].map((line) => `${line}\n`).join("");
}

/** `-t 10.0.0.100:80`: how ipvsadm names a service. */
export function serviceKey(service: ForwardedService): string {
  return `${service.protocol === "tcp" ? "-t" : "-u"} ${socketAddress(service)}`;
}

/**
 * Maglev hashing (mh, since Linux 4.18) is also used by the nftables rules. mh-fallback skips
 * servers without weight, and mh-port adds the client's port to the hash (ipvsadm(8), "mh").
 */
function serviceOptions({ scheduler, persistence }: ForwardedService): string {
  const schedulers = {
    random: persistence === null ? "mh -b mh-fallback,mh-port" : "mh -b mh-fallback",
    "source-hash": "mh -b mh-fallback",
    "round-robin": "wrr",
    "least-connections": "wlc",
  } as const;
  // ipvsadm takes whole seconds.
  const stay = persistence === null ? "" : ` -p ${Math.max(1, Math.ceil(persistence / 1000))}`;
  return `-s ${schedulers[scheduler]}${stay}`;
}

function serverLines(service: ForwardedService, current: readonly string[]): string[] {
  const key = serviceKey(service);
  const wanted = service.servers.map((server) => serverAddress(service, server));
  return [
    ...service.servers.map((server, index) => {
      const verb = current.includes(wanted[index]!) ? "-e" : "-a";
      return `${verb} ${key} -r ${wanted[index]} ${method(service)} -w ${server.weight}`;
    }),
    ...current.filter((each) => !wanted.includes(each)).map((each) => `-d ${key} -r ${each}`),
  ];
}

/**
 * Only mode nat can change the port (ipvsadm(8), --real-server). A server on this node uses the
 * service's address: the kernel checks for each packet whether a server is local
 * (`__ip_vs_get_out_rt` in net/netfilter/ipvs/ip_vs_xmit.c), and never translates to a loopback
 * address.
 */
function serverAddress(service: ForwardedService, { address, port }: ForwardedServer): string {
  return socketAddress({ address, port: service.mode === "nat" ? port : service.port });
}

function method({ mode }: ForwardedService): string {
  if (mode === "direct") return "-g";
  return mode === "tunnel" ? "-i" : "-m";
}

/** Servers by service, from lines such as `-a -t 10.0.0.100:80 -r 10.0.0.11:80 -m -w 1`. */
function readSavedServices(text: string): Map<string, string[]> {
  const services = new Map<string, string[]>();
  for (const line of text.split("\n")) {
    const [verb, kind, address, , server] = line.trim().split(/\s+/);
    const key = `${kind} ${address}`;
    if (verb === "-A") services.set(key, []);
    else if (verb === "-a" && server !== undefined) services.get(key)?.push(server);
  }
  return services;
}
