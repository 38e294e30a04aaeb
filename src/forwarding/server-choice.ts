import { textHash } from "../core/text-hash.ts";
import type { ForwardedServer, ForwardedService } from "../model/network/forwarding.ts";
import { addressType, familyOf, nftName, socketAddress } from "./nft-names.ts";
import { dynamicSet, type Named, type NftSet, staticSet } from "./nft-table.ts";
import { hashedSlots, roundRobinSlots } from "./server-slots.ts";

/**
 * Holds a computed number for a lookup in a named set, because nft before 0.9.4 cannot declare a set of plain
 * integers. Unlike the packet mark, this field affects neither routing nor other programs' rules.
 */
export const SCRATCH = "meta priority";
export const SCRATCH_TYPE = "classid";
export const CLEAR_SCRATCH = `${SCRATCH} set 0`;

/** The rules that send a new connection to the chain of a server. */
export interface Choice {
  readonly rules: readonly string[];
  readonly sets: readonly Named<NftSet>[];
  /** A rule that chooses again, at random and by weight. */
  readonly again: readonly string[];
}

/** Returns the servers that get new connections. */
export function openServers({ servers }: ForwardedService): ForwardedServer[] {
  return servers.filter(({ weight }) => weight > 0);
}

export function serverChain(service: ForwardedService, server: ForwardedServer): string {
  return nftName("server", service.name, server.name);
}

/** The slots are in a named map, so that a change of one server touches only the slots that it gains or loses. */
export function choiceOf(service: ForwardedService): Choice {
  const open = openServers(service);
  if (open.length === 0) return { rules: service.isPaused ? ["drop"] : [], sets: [], again: [] };
  const weighted = open.map((server) => ({ id: socketAddress(server), weight: server.weight }));
  const slots = takesTurns(service) ? roundRobinSlots(weighted) : hashedSlots(weighted);
  const chains = open.map((server) => serverChain(service, server));
  const map = nftName("slots", service.name);
  const elements = slots.map((server, slot) => `${slot} : jump ${chains[server]}`);
  const lookUp = (slot: string) => `${SCRATCH} set ${slot} ${SCRATCH} vmap @${map}`;
  const family = familyOf(service.address);
  const clients = service.persistence === null ? [] : open.map((each) => clientSet(service, each));
  const remembered = dynamicSet(addressType(family), 65_536, service.persistence ?? 0);
  return {
    rules: [
      ...clients.map((set, index) => `${family} saddr @${set} goto ${chains[index]}`),
      lookUp(slotOf(service, slots.length)),
    ],
    sets: [
      [map, staticSet(`${SCRATCH_TYPE} : verdict`, elements)],
      ...clients.map((set) => [set, remembered] as const),
    ],
    again: [lookUp(`numgen random mod ${slots.length}`)],
  };
}

/** nftables does not count connections, so `least-connections` takes turns too. */
export function takesTurns({ scheduler }: ForwardedService): boolean {
  return scheduler === "round-robin" || scheduler === "least-connections";
}

/** `random` is a hash, so that every node makes the same choice. It must not change between releases. */
function slotOf(service: ForwardedService, slots: number): string {
  if (takesTurns(service)) return `numgen inc mod ${slots}`;
  const { scheduler, persistence, protocol } = service;
  const port = scheduler === "random" && persistence === null ? ` . ${protocol} sport` : "";
  const seed = textHash(`${protocol} ${socketAddress(service)}`).toString(16);
  return `jhash ${familyOf(service.address)} saddr${port} mod ${slots} seed 0x${seed}`;
}

/** Returns the rule that binds a client to a server, if the service has persistence. */
export function rememberClient(service: ForwardedService, server: ForwardedServer): string[] {
  if (service.persistence === null) return [];
  return [`update @${clientSet(service, server)} { ${familyOf(service.address)} saddr }`];
}

/** The timeout is part of the name, because nft cannot change the timeout of a set. */
function clientSet(service: ForwardedService, server: ForwardedServer): string {
  return nftName("clients", service.name, server.name, `${service.persistence}ms`);
}
