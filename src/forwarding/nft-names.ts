import { textHash } from "../core/text-hash.ts";

/** Names in a definition can be arbitrarily long, but nft allows 127 characters for a chain. */
const NAME_MAX = 48;

/**
 * Builds an nft identifier. Letters, digits and hyphens stay, and other characters are replaced by their codes.
 * `kind` is a word of ours, because an identifier cannot start with a digit.
 */
export function nftName(kind: string, ...names: readonly string[]): string {
  return [kind, ...names].map(nftPart).join(".");
}

function nftPart(name: string): string {
  const spelled = name.replace(
    /[^A-Za-z0-9-]/gu,
    (char) => `_${char.codePointAt(0)!.toString(16)}`,
  );
  if (spelled.length <= NAME_MAX) return spelled;
  return `${spelled.slice(0, NAME_MAX - 9)}-${textHash(name).toString(16).padStart(8, "0")}`;
}

export type Family = "ip" | "ip6";

export function familyOf(address: string): Family {
  return address.includes(":") ? "ip6" : "ip";
}

/** Formats ADDRESS:PORT, with brackets for IPv6. */
export function socketAddress({ address, port }: { address: string; port: number }): string {
  return address.includes(":") ? `[${address}]:${port}` : `${address}:${port}`;
}

export function addressType(family: Family): string {
  return family === "ip" ? "ipv4_addr" : "ipv6_addr";
}

/** nft has no escapes in strings, and treats an asterisk in an interface name as a wildcard. */
export function isQuotable(name: string): boolean {
  return !/["\\*\s]/.test(name);
}

/** Matches the first packet of a TCP connection. */
export const SYN = "tcp flags & (syn | ack) == syn";
