import { isBrokenAddress } from "../../model/definition/vip-addresses.ts";
import type { KeepalivedRemarks } from "./keepalived-remarks.ts";
import type { KeepalivedBlock } from "./keepalived-text.ts";

/** Where a virtual server listens. */
export interface Place {
  readonly address: string;
  readonly port: string;
}

/**
 * Each address of a range becomes a service, so larger ranges would give an unreadable definition.
 */
const RANGE_MAX = 32;

const ADDRESS = /^[\d.]+$|^[\da-f:.]*:[\da-f:.]*$/i;

/** Returns the listen addresses of a virtual server, expanding groups and ranges. */
export function placesOf(
  block: KeepalivedBlock,
  blocks: readonly KeepalivedBlock[],
  remarks: KeepalivedRemarks,
): readonly Place[] {
  const [, first = "", second] = block.words;
  const lines =
    first === "group"
      ? blocks
          .filter(({ words }) => words[0] === "virtual_server_group" && words[1] === second)
          .flatMap(({ inner }) => inner)
      : [{ ...block, words: block.words.slice(1) }];
  return lines.flatMap(({ words: [address = "", port = "0"], file, line }) => {
    const addresses = addressesIn(address);
    // Firewall marks and port 0 (all ports) are not supported.
    if (addresses.length > 0 && port !== "0")
      return addresses.map((each) => ({ address: each, port }));
    const why = "a service has one address and one port: write one for each";
    remarks.leaveOutWhole({ words: [], file, line }, why, `virtual_server ${address} ${port}`);
    return [];
  });
}

/** Expands a single address, or a range such as `10.0.0.1-10` or `fd00::a-1f`. */
export function addressesIn(text: string): readonly string[] {
  if (ADDRESS.test(text)) return [text];
  const [, network = "", first = "", last = ""] =
    /^(.*[.:])([\da-f]+)-([\da-f]+)$/i.exec(text) ?? [];
  const base = network.includes(":") ? 16 : 10;
  const start = Number.parseInt(first, base);
  const length = Number.parseInt(last, base) - start + 1;
  if (!ADDRESS.test(`${network}${first}`) || !(length >= 1 && length <= RANGE_MAX)) return [];
  return Array.from({ length }, (_, i) => `${network}${(start + i).toString(base)}`);
}

/** Accepts an optional prefix length. */
export function isAddress(text: string): boolean {
  if (!text.includes(":")) return /^\d+(\.\d+){3}(\/\d+)?$/.test(text) && !isBrokenAddress(text);
  return /^[\da-f]*:[\da-f]*:[\da-f:.]*(\/\d+)?$/i.test(text);
}

/** Packets are forwarded to servers of the same family. */
export function isSameFamily(one: string, other: string): boolean {
  return one.includes(":") === other.includes(":");
}

export function withPort(address: string, port: string | undefined): string {
  if (port === undefined) return address;
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}
