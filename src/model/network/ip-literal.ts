/**
 * An IP address as 4 or 16 bytes. ipaddr.js is not used because it accepts 010.0.0.1 and 127.1,
 * which other programs reject or read differently. node:net validates addresses, but does not
 * return their bytes.
 */
export interface IpLiteral {
  readonly family: 4 | 6;
  readonly bytes: readonly number[];
  /** Interface of a link-local IPv6 address. */
  readonly zone?: string;
}

/** Reads an IPv4 or IPv6 address (RFC 4291 text forms, zone allowed); undefined if it is not one. */
export function parseIp(text: string): IpLiteral | undefined {
  const [address, zone, ...rest] = text.split("%");
  if (rest.length > 0 || address === undefined) return undefined;
  const four = parseIpv4(address);
  if (four) return zone === undefined ? { family: 4, bytes: four } : undefined;
  const six = parseIpv6(address);
  if (!six || zone === "") return undefined;
  return { family: 6, bytes: six, ...(zone === undefined ? {} : { zone }) };
}

export function isIp(text: string): boolean {
  return parseIp(text) !== undefined;
}

/** One spelling per address, for comparison. */
export function canonicalIp(ip: IpLiteral): string {
  return `${ip.bytes.join(".")}${ip.zone === undefined ? "" : `%${ip.zone}`}`;
}

/** The shortest text for an address (RFC 5952, section 4), without a zone. */
export function formatIp({ family, bytes }: IpLiteral): string {
  if (family === 4) return bytes.join(".");
  const groups = Array.from({ length: 8 }, (_, i) => (bytes[2 * i]! << 8) | bytes[2 * i + 1]!);
  const zeros = groups.map((_, start) => {
    const end = groups.findIndex((group, i) => i >= start && group !== 0);
    return (end < 0 ? groups.length : end) - start;
  });
  const longest = Math.max(...zeros);
  const written = groups.map((group) => group.toString(16));
  if (longest < 2) return written.join(":");
  const start = zeros.indexOf(longest);
  return `${written.slice(0, start).join(":")}::${written.slice(start + longest).join(":")}`;
}

export function isMulticast(ip: IpLiteral): boolean {
  const first = ip.bytes[0]!;
  return ip.family === 4 ? first >= 224 && first <= 239 : first === 0xff;
}

/** 224.0.0.0/24 and ff02::/16 are for routing protocols and are not delivered as one expects. */
export function isReservedMulticast(ip: IpLiteral): boolean {
  if (ip.family === 6) return ip.bytes[1] === 0x02 || ip.bytes[1] === 0x01;
  return ip.bytes[0] === 224 && ip.bytes[1] === 0 && ip.bytes[2] === 0;
}

export function isLoopback(ip: IpLiteral): boolean {
  if (ip.family === 4) return ip.bytes[0] === 127;
  return ip.bytes.every((byte, index) => byte === (index === 15 ? 1 : 0));
}

/** 0.0.0.0 and ::. */
export function isUnspecified(ip: IpLiteral): boolean {
  return ip.bytes.every((byte) => byte === 0);
}

/** Whether an address is in a network; false if either is missing. */
export function isWithin(
  address: readonly number[] | undefined,
  network: readonly number[] | undefined,
  prefix: number,
): boolean {
  if (address === undefined || network?.length !== address.length) return false;
  return networkKey(address, prefix) === networkKey(network, prefix);
}

/** A key that identifies the network of an address. */
export function networkKey(bytes: readonly number[], prefix: number): string {
  const kept = bytes.map((byte, i) => byte >> Math.min(8, Math.max(0, 8 * (i + 1) - prefix)));
  return `${kept.join(".")}/${prefix}`;
}

/** The first and the last address of an IPv4 network belong to no host (RFC 919, RFC 3021). */
export function roleInNetwork(
  { family, bytes }: IpLiteral,
  prefix: number,
): "network" | "broadcast" | undefined {
  if (family === 6 || prefix > 30) return undefined;
  const host = bytes
    .map((byte) => byte.toString(2).padStart(8, "0"))
    .join("")
    .slice(prefix);
  if (/^0+$/.test(host)) return "network";
  return /^1+$/.test(host) ? "broadcast" : undefined;
}

/** ADDRESS/PREFIX; the prefix may be missing. */
export function parseIpWithPrefix(text: string): { ip: IpLiteral; prefix?: number } | undefined {
  const [address, prefixText, ...rest] = text.split("/");
  const ip = rest.length === 0 && address !== undefined ? parseIp(address) : undefined;
  if (ip === undefined) return undefined;
  if (prefixText === undefined) return { ip };
  const prefix = parsePrefix(prefixText);
  const isMask = prefixText.includes(".");
  if (prefix === undefined || prefix > ip.bytes.length * 8) return undefined;
  return isMask && ip.family === 6 ? undefined : { ip, prefix };
}

/** A prefix length: 24, or 255.255.255.0 as older tools write it. */
export function parsePrefix(text: string): number | undefined {
  if (/^\d{1,3}$/.test(text)) return Number(text) <= 128 ? Number(text) : undefined;
  const bits = parseIpv4(text)
    ?.map((byte) => byte.toString(2).padStart(8, "0"))
    .join("");
  return bits !== undefined && /^1*0*$/.test(bits) ? bits.replaceAll("0", "").length : undefined;
}

function parseIpv4(text: string): number[] | undefined {
  const parts = text.split(".");
  // A leading zero may mean octal or decimal, so it is rejected, as by inet_pton.
  if (parts.length !== 4 || !parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part)))
    return undefined;
  const bytes = parts.map(Number);
  return bytes.every((byte) => byte <= 255) ? bytes : undefined;
}

function parseIpv6(text: string): number[] | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const head = parseGroups(halves[0]!, halves.length === 1);
  const tail = halves[1] === undefined ? [] : parseGroups(halves[1], true);
  if (head === undefined || tail === undefined) return undefined;
  const missing = 16 - head.length - tail.length;
  if (halves.length === 1 ? missing !== 0 : missing < 2) return undefined;
  return [...head, ...Array<number>(missing).fill(0), ...tail];
}

/** Groups of hexadecimal digits; the last may be an IPv4 address. */
function parseGroups(text: string, last: boolean): number[] | undefined {
  if (text === "") return [];
  const bytes: number[] = [];
  const groups = text.split(":");
  for (const [index, group] of groups.entries()) {
    const four = last && index === groups.length - 1 ? parseIpv4(group) : undefined;
    if (four) bytes.push(...four);
    else if (/^[0-9a-f]{1,4}$/i.test(group)) {
      const value = Number.parseInt(group, 16);
      bytes.push(value >> 8, value & 0xff);
    } else return undefined;
  }
  return bytes.length <= 16 ? bytes : undefined;
}

/** Returns undefined if `network` is not an address with an optional prefix length. */
export function isInNetwork(address: string, network: string): boolean | undefined {
  const net = parseIpWithPrefix(network);
  return net && isWithin(parseIp(address)?.bytes, net.ip.bytes, net.prefix ?? 128);
}
