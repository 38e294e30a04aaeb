import type {
  ForwardedService,
  ForwardingRemark,
  ForwardingTable,
  ServiceForwarding,
} from "../model/network/forwarding.ts";

export interface Means {
  readonly nftables: boolean;
  readonly ipvs: boolean;
}

export interface DividedTable {
  readonly nat: ForwardingTable;
  readonly direct: ForwardingTable;
  readonly ipvs: ForwardingTable;
  readonly forwarding: readonly ServiceForwarding[];
}

/** Whether IPVS would do something better for one of the services, so that it is worth looking for. */
export function wantsIpvs({ services }: ForwardingTable): boolean {
  return services.some(isBetterByIpvs);
}

/**
 * Which part of the kernel forwards what. nftables wherever it can: all that it does is ours alone and
 * replaced at once, and connections outlive the loss of a director. IPVS for what only it can do.
 */
export function divide({ services }: ForwardingTable, means: Means): DividedTable {
  const parts = services.map((service) => ({ service, by: forwarderOf(service, means) }));
  const only = (wanted: (typeof parts)[number]["by"], isDirect: boolean | undefined) => ({
    services: parts
      .filter(({ by }) => by === wanted)
      .map(({ service }) => service)
      .filter(({ mode }) => isDirect === undefined || (mode === "direct") === isDirect),
  });
  return {
    nat: only("nftables", false),
    direct: only("nftables", true),
    ipvs: only("ipvs", undefined),
    forwarding: parts.map(({ service, by }) => ({
      name: service.name,
      by,
      remarks: remarksFor(service, by, means),
    })),
  };
}

function forwarderOf(
  service: ForwardedService,
  { nftables, ipvs }: Means,
): ServiceForwarding["by"] {
  if (ipvs && isBetterByIpvs(service)) return "ipvs";
  if (ipvs && !nftables && service.mode !== "masquerade") return "ipvs";
  return nftables && service.mode !== "tunnel" ? "nftables" : "nothing";
}

/** IPVS leaves the clients' addresses as they are. */
function isBetterByIpvs(service: ForwardedService): boolean {
  return service.mode !== "masquerade" && remarksWithout(service).length > 0;
}

/** What a service lacks without IPVS. */
function remarksWithout({ mode, scheduler }: ForwardedService): ForwardingRemark[] {
  if (mode === "tunnel") return [{ code: "NEEDS_IPVS" }];
  return scheduler === "least-connections" ? [{ code: "TAKES_TURNS" }] : [];
}

function remarksFor(
  service: ForwardedService,
  by: ServiceForwarding["by"],
  { nftables }: Means,
): ForwardingRemark[] {
  if (by === "ipvs") return [];
  if (!nftables && service.mode !== "tunnel") return [{ code: "NO_NFTABLES" }];
  return remarksWithout(service);
}
