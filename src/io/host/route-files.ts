import { closeSync, openSync, readSync } from "node:fs";
import type { RouteState } from "../../model/network/network-state.ts";

/** Enough for some hundred routes; a router's full table is neither read nor needed. */
const BYTES_MAX = 64 * 1024;

/** RTF_GATEWAY and RTF_REJECT of include/uapi/linux/route.h. */
const GATEWAY = 0x2;
const REJECT = 0x200;

/**
 * Reads the routes of this network namespace without starting a process. The columns are defined by
 * fib_route_seq_show (net/ipv4/fib_trie.c) and ipv6_route_native_seq_show (net/ipv6/ip6_fib.c).
 */
export function readRoutes(): RouteState[] {
  return [
    ...readIpv4Routes(head("/proc/net/route")),
    ...readIpv6Routes(head("/proc/net/ipv6_route")),
  ];
}

/** The next hop of a route. */
export interface Gateway {
  readonly address: string;
  readonly interface: string;
}

export function readGateways(
  ipv4 = head("/proc/net/route"),
  ipv6 = head("/proc/net/ipv6_route"),
): Gateway[] {
  const rows = (text: string) => text.split("\n").map((line) => line.trim().split(/\s+/));
  const hasGateway = (flags = "") => (Number(`0x${flags}`) & GATEWAY) !== 0;
  const four = rows(ipv4).flatMap(([name = "", , hop = "", flags]) =>
    hasGateway(flags) ? { address: bytesOf(hop).reverse().join("."), interface: name } : [],
  );
  const six = rows(ipv6).flatMap(([, , , , hop = "", , , , flags, name = ""]) =>
    hasGateway(flags) ? { address: hop.match(/.{4}/g)!.join(":"), interface: name } : [],
  );
  return [...four, ...six];
}

/** Destination, gateway and mask are numbers in the byte order of this machine. */
export function readIpv4Routes(text: string): RouteState[] {
  return text.split("\n").flatMap((line) => {
    const [name, destination = "", , flags = "", , , , mask = ""] = line.split(/\s+/);
    if (!/^[0-9A-F]{8}$/.test(destination) || !/^[0-9A-F]{8}$/.test(mask)) return [];
    const bits = Number.parseInt(flags, 16);
    if ((bits & REJECT) !== 0) return [];
    const prefix = [...Number.parseInt(mask, 16).toString(2)].filter((bit) => bit === "1").length;
    const address = bytesOf(destination).reverse().join(".");
    return [route(`${address}/${prefix}`, name!, bits)];
  });
}

export function readIpv6Routes(text: string): RouteState[] {
  return text.split("\n").flatMap((line) => {
    const [to = "", prefix = "", , , , , , , flags = "", name = ""] = line.trim().split(/\s+/);
    if (!/^[0-9a-f]{32}$/.test(to) || name === "") return [];
    const bits = Number.parseInt(flags, 16);
    if ((bits & REJECT) !== 0 || name === "lo") return [];
    const address = to.match(/.{4}/g)!.join(":");
    return [route(`${address}/${Number.parseInt(prefix, 16)}`, name, bits)];
  });
}

function route(to: string, name: string, flags: number): RouteState {
  return { to, interface: name, ...((flags & GATEWAY) === 0 ? {} : { hasGateway: true }) };
}

function bytesOf(hex: string): number[] {
  return hex.match(/../g)!.map((byte) => Number.parseInt(byte, 16));
}

/** Reads the complete lines at the start of a file. Returns an empty string on error. */
function head(file: string): string {
  const bytes = Buffer.alloc(BYTES_MAX);
  let length = 0;
  try {
    const handle = openSync(file, "r");
    try {
      for (let read = -1; read !== 0 && length < BYTES_MAX; length += read) {
        read = readSync(handle, bytes, length, BYTES_MAX - length, null);
      }
    } finally {
      closeSync(handle);
    }
  } catch {
    // There is no IPv6, or no /proc.
  }
  const text = bytes.toString("latin1", 0, length);
  return text.slice(0, text.lastIndexOf("\n") + 1);
}
