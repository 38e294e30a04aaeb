import type {
  ForwardedService,
  ForwardingRemark,
  ForwardingTable,
  ServiceForwarding,
} from "../model/network/forwarding.ts";

export interface AvailableBackends {
  readonly nftables: boolean;
  readonly ipvs: boolean;
}

export interface DividedTable {
  readonly nat: ForwardingTable;
  readonly direct: ForwardingTable;
  readonly ipvs: ForwardingTable;
  readonly forwarding: readonly ServiceForwarding[];
}

/** Whether any service would benefit from IPVS, so that detecting it is worthwhile. */
export function wantsIpvs({ services }: ForwardingTable): boolean {
  return services.some(isBetterByIpvs);
}

/**
 * Assigns each service to a backend. nftables is preferred: its tables are private and updated
 * atomically, and connections survive the loss of a director. IPVS handles the rest.
 */
export function divide({ services }: ForwardingTable, backends: AvailableBackends): DividedTable {
  const parts = services.map((service) => ({ service, by: forwarderOf(service, backends) }));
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
      remarks: remarksFor(service, by, backends),
    })),
  };
}

function forwarderOf(
  service: ForwardedService,
  { nftables, ipvs }: AvailableBackends,
): ServiceForwarding["by"] {
  if (ipvs && isBetterByIpvs(service)) return "ipvs";
  if (ipvs && !nftables && service.mode !== "masquerade") return "ipvs";
  return nftables && service.mode !== "tunnel" ? "nftables" : "nothing";
}

/** IPVS cannot masquerade. */
function isBetterByIpvs(service: ForwardedService): boolean {
  return service.mode !== "masquerade" && remarksWithout(service).length > 0;
}

/** The limitations of a service without IPVS. */
function remarksWithout({ mode, scheduler }: ForwardedService): ForwardingRemark[] {
  if (mode === "tunnel") return [{ code: "NEEDS_IPVS" }];
  return scheduler === "least-connections" ? [{ code: "TAKES_TURNS" }] : [];
}

function remarksFor(
  service: ForwardedService,
  by: ServiceForwarding["by"],
  { nftables }: AvailableBackends,
): ForwardingRemark[] {
  if (by === "ipvs") return [];
  if (!nftables && service.mode !== "tunnel") return [{ code: "NO_NFTABLES" }];
  return remarksWithout(service);
}
