import {
  formatIp,
  isLoopback,
  isMulticast,
  isUnspecified,
  parseIp,
} from "../../model/network/ip-literal.ts";
import type { LoadContext } from "../values/load-context.ts";
import { quote, type Word } from "../values/value-readers.ts";

/** The address and port of a service or server. */
export interface ServerAddress {
  readonly family: 4 | 6;
  readonly address: string;
  readonly port: number | undefined;
  /** Meaningful only in a listen address: `10.0.0.100:53/udp`. */
  readonly protocol: "tcp" | "udp" | undefined;
  readonly isLoopback: boolean;
}

const FORM = /^(?:\[([^\]]+)\]|([^:[\]]+)|([^[\]]*:[^[\]]*:[^[\]]*))(?::(\d{1,5}))?$/;

/** Reads `10.0.0.11:80`, `10.0.0.11`, `[fd00::11]:80` and `fd00::11`; reports anything else. */
export function readServerAddress(
  context: LoadContext,
  word: Word,
  what: string,
  example: string,
  allowed?: "or-loopback",
): ServerAddress | undefined {
  const [text = "", protocol, ...rest] = word.text.toLowerCase().split("/");
  const isProtocol = protocol === undefined || protocol === "tcp" || protocol === "udp";
  const [, bracketed, plain, six, portText] = FORM.exec(text) ?? [];
  const ip = parseIp(bracketed ?? plain ?? six ?? "");
  const port = portText === undefined ? undefined : Number(portText);
  const isPort = port === undefined || (port >= 1 && port <= 65_535);
  if (ip !== undefined && ip.zone === undefined && isPort && isProtocol && rest.length === 0) {
    const isHere = isLoopback(ip);
    if ((isHere && allowed === undefined) || isUnspecified(ip) || isMulticast(ip)) {
      const message = `${what} can't be ${formatIp(ip)}: no packet can be forwarded there`;
      context.report.error("BAD_ADDRESS", word.span, message, `an address of one host: ${example}`);
      return undefined;
    }
    return { family: ip.family, address: formatIp(ip), port, protocol, isLoopback: isHere };
  }
  const message = `${what} is not an address with a port: ${quote(word.text)}`;
  context.report.error("BAD_ADDRESS", word.span, message, hintFor(word.text, isPort, example));
  return undefined;
}

function hintFor(text: string, isPort: boolean, example: string): string {
  if (!isPort) return "ports go from 1 to 65535";
  if (/^\S+\/\d+(:\d+)?$/.test(text)) {
    return `without the prefix length: ${text.replace(/\/\d+/, "")}`;
  }
  if (/^https?:\/\//i.test(text)) return `without a scheme, like ${example}`;
  const isName = /^[a-z][\w.-]*(:\d+)?$/i.test(text);
  return isName ? `an IP address, not a name: ${example}` : `like ${example}`;
}
